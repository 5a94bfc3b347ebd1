import { Agent } from 'node:http';
import { benchCallsInFlight, checkEchoResponse, runClosedCallLoop } from '../loop.ts';
import { loadComparisonLibrary } from '../peers.ts';

// A typical setup: keep-alive, a timeout and a circuit breaker around each call.
const axios = loadComparisonLibrary('axios').default;
const Breaker = loadComparisonLibrary('opossum');
const httpAgent = new Agent({ keepAlive: true, maxSockets: benchCallsInFlight });
const client = axios.create({ baseURL: `http://127.0.0.1:${process.argv[2]}`, timeout: 1_000, httpAgent });
const breaker = new Breaker(() => client.get('/echo?msg=hello'), { timeout: 1_000 });

await runClosedCallLoop(async () => checkEchoResponse((await breaker.fire()).data));
