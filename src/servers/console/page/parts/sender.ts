import type { TelemetrySource } from '../../../collector/records.ts';

/**
 * Holdfast's instances are named after their service, whereas OpenTelemetry's SDKs name an instance with a
 * UUID.
 */
export const telemetrySourceLabelOf = ({
  service,
  instance,
}: Pick<TelemetrySource, 'service' | 'instance'>): string =>
  instance.startsWith(service) ? instance : `${service} ${instance}`;
