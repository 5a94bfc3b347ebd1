import { createCalls, fixedDiscovery, instanceAt } from 'holdfast/calls';
import { grpcService } from 'holdfast/grpc';
import { nodeHost } from 'holdfast/host/node';
import { parseEnvironment } from 'holdfast/service';
import { startUnderTest } from 'holdfast/service/testing';
import { expect, it } from 'vitest';
import { Authen } from '../contracts/gen/authen_pb.js';
import { createGrpcUserLookup } from '../user-lookup.ts';

it('a user lookup uses another authen instance when the first one hangs', async () => {
  const ada = { firstName: 'Ada', lastName: 'L.', userType: 'customer', session: 1, shopMode: 'open' };
  let asked = 0;
  const check = () => (++asked === 1 ? new Promise<typeof ada>(() => {}) : Promise.resolve(ada));
  const grpc = () => [grpcService(Authen, { check })];
  const instances = await Promise.all([1, 2].map(() => startUnderTest({ grpc })));
  const authen = instances.map(({ url }, index) => ({ ...instanceAt('authen', url('/')), id: `${index}` }));
  const calls = createCalls({
    host: nodeHost({ faultsAllowed: false }),
    discovery: fixedDiscovery({ authen }),
  });
  try {
    const person = await createGrpcUserLookup({ calls, env: parseEnvironment({}) })(7);
    expect([person?.firstName, asked]).toEqual(['Ada', 2]);
  } finally {
    await calls.close();
    await Promise.all(instances.map(({ service }) => service.drain(100)));
  }
});
