import { UsageError } from '../invocation.ts';

/** Throws if one of `names` is not among the services. */
export function checkServiceNames(names: readonly string[], services: readonly string[]): void {
  const unknown = names.find((name) => !services.includes(name));
  if (unknown === undefined) return;
  throw new UsageError(`There is no service ${unknown}. The services are: ${services.join(', ')}.`);
}
