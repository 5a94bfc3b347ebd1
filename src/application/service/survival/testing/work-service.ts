import { MethodOptions_IdempotencyLevel as Level } from '@bufbuild/protobuf/wkt';
import { createClient, type Transport } from '@connectrpc/connect';
import { type GrpcCall, type GrpcService, grpcService } from '../../../../network/grpc/index.ts';
import { stringGrpcServiceDescriptor } from '../../../../network/grpc/testing/index.ts';

/** `Get` is idempotent and `Post` is not. Both take and return a string. */
const desc = stringGrpcServiceDescriptor('holdfast.survival.Work', [
  { name: 'Get', idempotencyLevel: Level.NO_SIDE_EFFECTS },
  { name: 'Post', idempotencyLevel: Level.IDEMPOTENCY_UNKNOWN },
]);

interface Text {
  readonly value: string;
}

export type TestHttpMethod = 'GET' | 'POST';
/** The protocol between services. `forgetful` is HTTP without propagation of the attempt number. */
export type ServiceChainProtocol = 'http' | 'grpc' | 'forgetful';
/** How the last service handles the request. */
export type LastServiceInChainBehaviour = 'ok' | 'fail' | 'dawdle';

export function grpcTestService(
  handle: (method: TestHttpMethod, value: string, call: GrpcCall) => Promise<string>,
): GrpcService {
  const answer = (method: TestHttpMethod) => async (request: Text, call: GrpcCall) => {
    return { value: await handle(method, request.value, call) };
  };
  return grpcService(desc, { get: answer('GET'), post: answer('POST') } as never);
}

export function grpcTestClient(
  transport: Transport,
): (method: TestHttpMethod, value: string) => Promise<string> {
  type Client = Record<'get' | 'post', (text: Text) => Promise<Text>>;
  const client = createClient(desc, transport) as unknown as Client;
  return async (method, value) => (await client[method === 'GET' ? 'get' : 'post']({ value })).value;
}
