import { loadComparisonLibrary } from '../../calls/peers.ts';

const [upstream] = process.argv.slice(2);
const app = loadComparisonLibrary('fastify')();
app.register(loadComparisonLibrary('@fastify/http-proxy'), { upstream });
await app.listen({ port: 0, host: '127.0.0.1' });
console.log(`ready ${app.server.address().port}`);
