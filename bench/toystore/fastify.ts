import { loadComparisonLibrary } from '../calls/peers.ts';
import { expectedCatalogProduct } from './settings.ts';

// Bare Fastify, from the same package that services use, with logging off and the product in memory.
const app = loadComparisonLibrary('fastify')();
app.get('/products/:name', async () => ({ data: expectedCatalogProduct }));
await app.listen({ port: 0, host: '127.0.0.1' });
console.log(`ready ${app.server.address().port}`);
