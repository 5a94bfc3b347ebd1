import type { TelemetrySource } from '../../../collector/records.ts';

/**
 * Returns a display name for a telemetry source. The service name is prepended unless the instance name
 * starts with it: Holdfast names instances after their service, whereas OpenTelemetry's SDKs use a UUID.
 */
export const telemetrySourceLabelOf = ({
  service,
  instance,
}: Pick<TelemetrySource, 'service' | 'instance'>): string =>
  instance.startsWith(service) ? instance : `${service} ${instance}`;
