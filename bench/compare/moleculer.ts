import { checkEchoResponse, runClosedCallLoop } from '../calls/loop.ts';
import { loadComparisonLibrary } from '../calls/peers.ts';
import { EchoMessage, readProcessRoleAndPorts } from './work.ts';

interface Context {
  readonly params: unknown;
  call(action: string, params: unknown): Promise<unknown>;
}

const { role, index, port, ports } = readProcessRoleAndPorts();
const transportPorts = ports.with(3, ports[4] ?? 0);
const urls = transportPorts.slice(0, Math.min(index, 3)).map((each, at) => `127.0.0.1:${each}/node-${at}`);
const broker = new (loadComparisonLibrary('moleculer').ServiceBroker)({
  nodeID: role === 'caller' ? `caller-${process.pid}` : `node-${index}`,
  logger: false,
  transporter: { type: 'TCP', options: { udpDiscovery: false, port: transportPorts[index], urls } },
  // The caller keeps Moleculer's defaults: no timeout, no retries and no circuit breaker.
  ...(role !== 'caller' && {
    requestTimeout: 1_000,
    retryPolicy: { enabled: true },
    circuitBreaker: { enabled: true },
  }),
});
const back = ({ params }: Context): EchoMessage => EchoMessage.parse(EchoMessage.parse(params));
const front = async (context: Context): Promise<EchoMessage> =>
  EchoMessage.parse(await context.call('back.echo', EchoMessage.parse(context.params)));
if (role === 'gateway') {
  const routes = [{ path: '/front', aliases: { 'GET /echo': 'front.echo' }, logging: false }];
  broker.createService({
    name: 'api',
    mixins: [loadComparisonLibrary('moleculer-web')],
    settings: { ip: '127.0.0.1', port, routes },
  });
} else if (role !== 'caller')
  broker.createService({ name: role, actions: { echo: role === 'back' ? back : front } });
await broker.start();
if (role !== 'back') await broker.waitForServices(role === 'gateway' ? 'front' : 'back', 20_000, 50);
if (role === 'caller')
  await runClosedCallLoop(async () => checkEchoResponse(await broker.call('back.echo', { echo: 'hello' })));
console.log(`ready ${port}`);
