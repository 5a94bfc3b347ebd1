import { Agent, createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { loadComparisonLibrary } from '../../calls/peers.ts';

const [target] = process.argv.slice(2);
// Without an HTTP agent, the proxy opens a connection for each request.
const proxy = loadComparisonLibrary('http-proxy-3').createProxyServer({
  target,
  agent: new Agent({ keepAlive: true }),
});
const server = createServer((request, response) => proxy.web(request, response));
server.listen(0, '127.0.0.1', () => console.log(`ready ${(server.address() as AddressInfo).port}`));
