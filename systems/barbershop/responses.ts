import { HoldfastError } from 'holdfast';
import type { ApiErrorResponse, OperationRequest } from 'holdfast/api';

/** Builds the barbershop's error body. For invalid input it reports the first problem. */
export const detailErrorBody = ({ message, fields }: ApiErrorResponse) => ({
  detail: fields?.[0]?.message ?? message,
});

export const permissionDeniedError = (): HoldfastError =>
  new HoldfastError('permission_denied', 'You are not allowed to do that.');

export const lastOwnerError = (): HoldfastError =>
  new HoldfastError('aborted', "This is the shop's last owner. Make another user an owner first.");

/** Returns this instance's own address, so that a gateway's clients see which instance responded. */
export function ownAddressOf({ socket: { localAddress = '', localPort } }: OperationRequest): string {
  const host = localAddress.replace(/^::ffff:/, '');
  return `${host.includes(':') ? `[${host}]` : host}:${localPort}`;
}

/** The handler of every service's `status` operation. */
export const handleStatusRequest = (
  _: unknown,
  { name, request }: { name: string; request: OperationRequest },
) => ({
  message: `The instance of ${name}Service running on ${ownAddressOf(request)} is alive!`,
});
