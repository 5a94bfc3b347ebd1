import { codeOfGrpcStatus } from '../../../foundation/std/index.ts';

/** The `error.type` of a response. Client errors have none. Status 0 means that the caller disconnected. */
export function httpErrorType(status: number): string | undefined {
  if (status === 0) return 'cancelled';
  return status >= 500 ? String(status) : undefined;
}

/** Returns the name of a gRPC status, such as `NOT_FOUND`. */
export function grpcStatusName(status: number): string {
  return status === 0 ? 'OK' : codeOfGrpcStatus(status).toUpperCase();
}

/** The statuses that OpenTelemetry's gRPC conventions count as server errors, and 1 (caller cancelled). */
const grpcFaults = new Set([1, 2, 4, 12, 13, 14, 15]);

export function grpcErrorType(status: number): string | undefined {
  return grpcFaults.has(status) ? grpcStatusName(status) : undefined;
}
