import { defineApi, implement } from 'holdfast/api';
import { nodeHost } from 'holdfast/host/node';
import { startService } from 'holdfast/service';
import { EchoMessage } from '../compare/work.ts';

const Echo = defineApi('echo', { echo: { http: 'GET /echo', input: EchoMessage, output: EchoMessage } });
const service = implement(Echo, { handlers: { echo: (input) => input } });

const host = nodeHost({ faultsAllowed: false });
const { port } = await startService(service, { host, port: 0, env: process.env });
console.log(`ready ${port}`);
