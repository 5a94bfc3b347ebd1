import { runService } from '../../../application/service/index.ts';
import { nodeHost } from '../../../foundation/host/node/index.ts';
import { openGatewayConfigSource } from '../config/index.ts';
import { gatewayService } from '../service.ts';

// As the gateway's own main.ts, but without a registry: the service `up` has one instance, at UPSTREAM.
const { UPSTREAM = '' } = process.env;
const source = await openGatewayConfigSource(process.env);
await runService(
  { ...gatewayService(source), addresses: () => ({ up: UPSTREAM }) },
  { host: nodeHost({ faultsAllowed: false }), port: 0 },
);
