import { defineApi, implement } from 'holdfast/api';
import { nodeHost } from 'holdfast/host/node';
import { type ServiceDefinition, startService } from 'holdfast/service';
import { checkEchoResponse, runClosedCallLoop } from '../calls/loop.ts';
import { EchoMessage, readProcessRoleAndPorts } from './work.ts';

const Back = defineApi('back', { echo: { idempotent: true, input: EchoMessage, output: EchoMessage } });
const Front = defineApi('front', { echo: { http: 'GET /echo', input: EchoMessage, output: EchoMessage } });
const { role, port } = readProcessRoleAndPorts();
let call: () => Promise<unknown> = async () => {};

const services: Record<string, ServiceDefinition> = {
  back: implement(Back, { handlers: { echo: (input) => input } }),
  front: implement(Front, {
    uses: { back: Back },
    handlers: { echo: (input, { back }) => back.echo(input) },
  }),
  caller: implement(defineApi('caller', {}), {
    uses: { back: Back },
    handlers: {},
    http(_app, { back }) {
      call = () => back.echo({ echo: 'hello' });
    },
  }),
};
const host = nodeHost({ faultsAllowed: false });
await startService(services[role] as ServiceDefinition, { host, port, env: process.env });
if (role === 'caller') await runClosedCallLoop(async () => checkEchoResponse(await call()));
console.log(`ready ${port}`);
