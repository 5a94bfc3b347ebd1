/**
 * A registration can outlive its instance, and another service can start on the address. So a request to a
 * registered instance names its addressee, `payments@10.0.0.7:8080`, and any other service refuses it
 * unexecuted with status 421 (RFC 9110, 15.5.20), also over gRPC. The refusal echoes the header, which
 * distinguishes it from an application's 421, such as that of a replica that is not the leader.
 *
 * A program that does not know the header usually responds 404 or 405. An instance that is registered with
 * `serviceNameEchoMetadata` echoes the header in those responses, so one without it comes from another
 * program.
 */
import { authorityOf, Misdirected } from '../../foundation/std/index.ts';
import type { Outcome } from './core/events.ts';
import { type Instance, isRegisteredInstance } from './discovery.ts';

/** @internal */
export const addresseeHeader = 'x-holdfast-service';

/** @internal */
export const serviceNameEchoMetadata = (service: string): { readonly named: string } => ({
  named: service,
});

/**
 * Returns the value of the header that names the target service of a request, or undefined for a fixed
 * address. The registered service name takes precedence, because a caller may know the service by an alias.
 * @internal
 */
export const targetServiceHeaderValue = (service: string, instance: Instance): string | undefined =>
  isRegisteredInstance(instance)
    ? `${encodeURIComponent(instance.metadata?.named ?? service)}@${authorityOf(instance)}`
    : undefined;

/** @internal Whether a request is meant for a service other than `name`. */
export function isForAnotherService(
  name: string,
  addressee: unknown,
  authority: string | undefined,
): boolean {
  if (typeof addressee !== 'string') return false;
  const [service, address] = addressee.split('@');
  if (service === encodeURIComponent(name)) return false;
  // The header applies only if it names this address, because a proxy may have copied it from its own
  // incoming request.
  return address === authority || address === `${authority}:80`;
}

/** @internal Whether a response with this status must echo the header that names the target service. */
export const mustEchoTargetServiceHeader = (status: number): boolean => status === 404 || status === 405;

/**
 * @internal Returns the failure for an attempt that reached a different program than its addressee, or
 * undefined if it did not.
 */
export function misdirectionError(
  instance: Instance,
  status: number,
  hasAddressee: boolean,
): Extract<Outcome, { type: 'failed' }> | undefined {
  const isStranger =
    mustEchoTargetServiceHeader(status) && !hasAddressee && instance.metadata?.named !== undefined;
  const isRefusedByAnotherService = status === 421 && hasAddressee;
  if (!(isRefusedByAnotherService || isStranger) || !isRegisteredInstance(instance)) return undefined;
  return { type: 'failed', error: new Misdirected(`${instance.id} at ${authorityOf(instance)}`) };
}
