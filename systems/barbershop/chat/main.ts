import { faultsAllowedBy, nodeHost } from 'holdfast/host/node';
import { exitOnBadUsage, runService } from 'holdfast/service';
import { readChatEnvironment } from './environment.ts';
import { limits } from './limits.ts';
import { chatService } from './service.ts';

const environment = exitOnBadUsage(() => readChatEnvironment(process.env));
await runService(chatService(environment), {
  host: nodeHost({ faultsAllowed: faultsAllowedBy(process.env) }),
  port: limits.port,
});
