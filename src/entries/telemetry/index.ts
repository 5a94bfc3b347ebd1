export * from '../../foundation/telemetry/index.ts';
export * from '../../storage/metrics/index.ts';
