import { checkEchoResponse, runClosedCallLoop } from '../calls/loop.ts';
import { loadComparisonLibrary } from '../calls/peers.ts';
import { EchoMessage, readProcessRoleAndPorts } from './work.ts';

loadComparisonLibrary('reflect-metadata');
const { Controller, Get, Module, Query } = loadComparisonLibrary('@nestjs/common');
const { NestFactory } = loadComparisonLibrary('@nestjs/core');
const { ClientProxyFactory, MessagePattern, Transport } = loadComparisonLibrary('@nestjs/microservices');
const { defer, firstValueFrom, retry, timeout } = loadComparisonLibrary('rxjs');
const { role, port, ports } = readProcessRoleAndPorts();
const tcp = (at: number): object => ({
  transport: Transport.TCP,
  options: { host: '127.0.0.1', port: at },
});

/** Nest's TCP client has one address, so this adds round-robin, a timeout and two retries. */
function clientOf(targets: readonly number[]): (message: unknown) => Promise<unknown> {
  const clients = targets.map((target) => ClientProxyFactory.create(tcp(target)));
  let turn = 0;
  return (message) => {
    let next = turn++;
    const attempt = defer(() =>
      clients[next++ % clients.length].send('echo', message).pipe(timeout(1_000)),
    );
    return firstValueFrom(attempt.pipe(retry(2)));
  };
}

const call = clientOf(role === 'gateway' ? ports.slice(2, 3) : ports.slice(0, role === 'caller' ? 1 : 2));
if (role === 'caller')
  await runClosedCallLoop(async () => checkEchoResponse(await call({ echo: 'hello' })));

class Echo {
  async echo(input: unknown): Promise<unknown> {
    if (role === 'gateway') return call(input);
    const message = EchoMessage.parse(input);
    return EchoMessage.parse(role === 'back' ? message : await call(message));
  }
}
class App {}
// Node's type stripping has no decorators, so they are applied by hand.
const method = [Echo.prototype, 'echo', Object.getOwnPropertyDescriptor(Echo.prototype, 'echo')];
(role === 'gateway' ? Get('front/echo') : MessagePattern('echo'))(...method);
if (role === 'gateway') Query()(Echo.prototype, 'echo', 0);
Controller()(Echo);
Module({ controllers: [Echo] })(App);
if (role === 'gateway') {
  const adapter = new (loadComparisonLibrary('@nestjs/platform-fastify').FastifyAdapter)();
  await (await NestFactory.create(App, adapter, { logger: false })).listen(port, '127.0.0.1');
} else await (await NestFactory.createMicroservice(App, { ...tcp(port), logger: false })).listen();
console.log(`ready ${port}`);
