import type { ProcessStatusRow } from '../../../operations/control/index.ts';
import type { InstanceRow } from '../wire.ts';

/** Whether a process only serves the platform, so that its requests are not user traffic. */
export const isPlatformServer = ({ role }: Pick<ProcessStatusRow, 'role'>): boolean =>
  role !== 'service' && role !== 'gateway';

export const serviceNamesOf = (rows: readonly Pick<ProcessStatusRow, 'service'>[]): string[] => [
  ...new Set(rows.map(({ service }) => service)),
];

/** Lists the services that have user traffic. */
export const servicesWithUserTraffic = (rows: readonly ProcessStatusRow[]): string[] =>
  serviceNamesOf(rows.filter((row) => !isPlatformServer(row)));

/** Lists the services that report a protocol metric with one of these name prefixes. */
export function servicesReportingMetric(
  rows: readonly InstanceRow[],
  ...prefixes: readonly string[]
): string[] {
  const isMatch = (metric: string): boolean => prefixes.some((prefix) => metric.startsWith(prefix));
  return serviceNamesOf(rows.filter(({ protocol }) => Object.keys(protocol).some(isMatch)));
}

/** Lists the services with user traffic of which no instance responds, so that their metrics are unknown. */
export const silentServicesOf = (rows: readonly InstanceRow[]): string[] =>
  servicesWithUserTraffic(rows).filter((service) =>
    rows.every((row) => row.service !== service || row.isSilent),
  );
