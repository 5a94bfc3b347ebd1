import { Agent } from 'node:http';
import { callConcurrency, checkEchoResponse, runClosedCallLoop } from '../loop.ts';
import { loadPeerLibrary } from '../peers.ts';

// A typical setup: keep-alive, a timeout and a circuit breaker around each call.
const axios = loadPeerLibrary('axios').default;
const Breaker = loadPeerLibrary('opossum');
const httpAgent = new Agent({ keepAlive: true, maxSockets: callConcurrency });
const client = axios.create({ baseURL: `http://127.0.0.1:${process.argv[2]}`, timeout: 1_000, httpAgent });
const breaker = new Breaker(() => client.get('/echo?msg=hello'), { timeout: 1_000 });

await runClosedCallLoop(async () => checkEchoResponse((await breaker.fire()).data));
