import { defineService, startService } from '../../../../application/service/index.ts';
import { nodeHost } from '../../../../foundation/host/node/index.ts';
import type { ReceivedRequest, ServerUnderTest } from './probe.ts';

const methods = ['GET', 'HEAD', 'POST', 'PUT', 'PATCH', 'DELETE', 'OPTIONS'];

/** Starts a service that echoes each request. */
export async function startEchoService(): Promise<ServerUnderTest> {
  const heard: ReceivedRequest[] = [];
  const definition = defineService({
    name: 'echo',
    http(app) {
      app.removeAllContentTypeParsers();
      app.addContentTypeParser('*', { parseAs: 'buffer' }, (_request, body, done) => done(null, body));
      app.route({
        method: methods,
        url: '/probe*',
        handler({ method, url, body }) {
          const request = {
            method,
            target: url,
            body: Buffer.isBuffer(body) ? body.toString('latin1') : '',
          };
          heard.push(request);
          return request;
        },
      });
    },
  });
  const service = await startService(definition, {
    host: nodeHost({ faultsAllowed: false }),
    env: { HOLDFAST_REGISTRY: 'none', LOG_LEVEL: 'silent' },
  });
  return { port: service.port, heard, stop: () => service.drain(100) };
}
