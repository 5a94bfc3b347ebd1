import type { ServiceContext, ServiceDefinition } from '../define.ts';
import type { GrpcServerTransport } from '../grpc/grpc.ts';
import type { ProtocolServerContext } from '../requests/serving.ts';

/** Loads and opens the gRPC transport, unless the service neither serves nor forwards gRPC. */
export async function openGrpcTransport(
  definition: ServiceDefinition,
  context: ServiceContext,
  serving: ProtocolServerContext,
): Promise<GrpcServerTransport | undefined> {
  const services = await definition.grpc?.(context);
  const forward = await definition.forwardGrpc?.(context);
  if (services === undefined && forward === undefined) return undefined;

  const grpc = await import('../grpc/grpc.ts');
  return grpc.GrpcServerTransport.create({ ...serving, services: services ?? [], forward });
}
