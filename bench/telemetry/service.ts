import { nodeHost } from 'holdfast/host/node';
import { startService } from 'holdfast/service';
import { echoServiceA } from '../../systems/echo/service-a/service.ts';
import { echoServiceB } from '../../systems/echo/service-b/service.ts';

/** The service to run: `a`, or `b`, which calls service A at `SERVICE_A_URL`. */
const [which] = process.argv.slice(2);
const service = await startService(
  which === 'a' ? echoServiceA({ delaySeconds: 0 }) : echoServiceB({ via: 'http' }),
  {
    host: nodeHost({ faultsAllowed: false }),
    env: { ...process.env, HOLDFAST_REGISTRY: 'none' },
  },
);
console.log(`ready ${service.port}`);
