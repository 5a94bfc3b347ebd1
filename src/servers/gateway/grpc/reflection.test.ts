import { createClient } from '@connectrpc/connect';
import { expect, it } from 'vitest';
import { type ServiceUnderTest, startUnderTest } from '../../../application/service/testing/index.ts';
import { nodeHost } from '../../../foundation/host/node/index.ts';
import { createCalls, fixedDiscovery, instanceAt } from '../../../network/calls/index.ts';
import { grpcService, Health, ServerReflection } from '../../../network/grpc/index.ts';
import { stringGrpcServiceDescriptor } from '../../../network/grpc/testing/index.ts';
import { fixedConfigSource } from '../config/index.ts';
import { gatewayService } from '../service.ts';
import { addCleanup } from '../testing/stage.ts';

/** Returns what grpcurl queries: the services that reflection lists, and whether it describes Health. */
async function reflected({ service }: ServiceUnderTest) {
  const discovery = fixedDiscovery({ it: [instanceAt('it', service.address)] });
  const calls = createCalls({ host: nodeHost({ faultsAllowed: false }), discovery });
  addCleanup(() => calls.close());
  const questions = ReadableStream.from([
    { messageRequest: { case: 'listServices' as const, value: '' } },
    { messageRequest: { case: 'fileContainingSymbol' as const, value: Health.typeName } },
  ]);
  const stream = createClient(ServerReflection, calls.transport('it')).serverReflectionInfo(questions);
  const [list, file] = await Array.fromAsync(stream, ({ messageResponse }) => messageResponse);
  const names = list?.case === 'listServicesResponse' ? list.value.service.map(({ name }) => name) : [];
  return [...names.filter((name) => !name.startsWith('grpc.reflection.')), file?.case];
}

it('reflection lists Health, and a gateway forwards reflection only if it has a route for it', async () => {
  const desc = stringGrpcServiceDescriptor('test.Echo', [{ name: 'Say' }]);
  // The file has the same name as the one that defines Health.
  desc.file.proto.name = 'health.proto';
  const service = await startUnderTest({ grpc: () => [grpcService(desc, { say: () => ({}) } as never)] });
  addCleanup(() => service.stop());
  const through = async (prefix: string) => {
    const source = fixedConfigSource({ routes: [{ prefix, service: 'echo' }] });
    const front = await startUnderTest({
      ...gatewayService(source),
      addresses: () => ({ echo: service.service.address }),
    });
    addCleanup(() => front.stop());
    return reflected(front);
  };
  const health = [Health.typeName, 'fileDescriptorResponse'];
  expect(await reflected(service)).toEqual(['test.Echo', ...health]);
  expect(await through('/test.Echo')).toEqual(health);
  expect(await through(`/${ServerReflection.typeName}`)).toEqual(['test.Echo', ...health]);
});
