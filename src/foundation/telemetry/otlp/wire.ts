export { OtlpEndpoint } from './endpoint.ts';
export { metricsJson } from './metrics.ts';
export { otlpRequestChunks } from './requests.ts';
