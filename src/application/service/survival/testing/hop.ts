// Runs the instances of one service of a chain in one process, each with its own `Calls` client. Every
// request is passed on to the next service; the last one does what the request specifies. Environment: NAME,
// COUNT, NEXT, NEXT_COUNT, LEDGER, HOLDFAST_REGISTRY.

import { nodeHost } from '../../../../foundation/host/node/index.ts';
import { HoldfastError, must } from '../../../../foundation/std/index.ts';
import { CallContext, currentContext } from '../../../../network/calls/index.ts';
import { defineService, type ServiceContext, startService } from '../../index.ts';
import { waitUntil } from './figures.ts';
import { openRequestLedgerWriter } from './ledger.ts';
import {
  grpcTestClient,
  grpcTestService,
  type LastServiceInChainBehaviour,
  type ServiceChainProtocol,
  type TestHttpMethod,
} from './work-service.ts';

const { NAME = '', COUNT = '', NEXT = '', NEXT_COUNT = '', LEDGER = '' } = process.env;
const { HOLDFAST_REGISTRY } = process.env;
const note = openRequestLedgerWriter(LEDGER);
const host = nodeHost({ faultsAllowed: false });
const contexts: ServiceContext[] = [];

/** One request, independent of its protocol. */
interface Work {
  readonly method: TestHttpMethod;
  readonly via: ServiceChainProtocol;
  readonly how: LastServiceInChainBehaviour;
  readonly id: string;
  /** Calls back when the caller disconnects. */
  onLeft(left: () => void): void;
}

async function handle(work: Work, context: ServiceContext): Promise<string> {
  const { method, id } = work;
  const { attempt, deadlineMs } = must(currentContext(), 'context of a request');
  const remainingMs = deadlineMs === undefined ? undefined : deadlineMs - host.clock.nowMs();
  const entry = { by: must(context.env.instance, 'name of the instance'), id, method, attempt };
  note({ ...entry, what: 'seen', remainingMs });
  let hasEnded = false;
  work.onLeft(() => {
    if (!hasEnded) note({ ...entry, what: 'gone' });
  });
  try {
    const answer = await (NEXT === '' ? finish(work) : passOn(work, context));
    note({ ...entry, what: 'ended' });
    return answer;
  } catch (error) {
    note({ ...entry, what: 'ended', code: error instanceof HoldfastError ? error.code : String(error) });
    throw error;
  } finally {
    hasEnded = true;
  }
}

async function passOn({ method, via, how, id }: Work, { calls }: ServiceContext): Promise<string> {
  const path = `${via}/${how}/${id}`;
  if (via === 'grpc') return grpcTestClient(calls.transport(NEXT))(method, path);
  const context = via === 'forgetful' ? withoutAttempt() : undefined;
  const answer = await calls.request(NEXT, { method, path: `/task/${path}`, context });
  if (answer.status === 200) return answer.text();
  // The next hop may notice the expired deadline just before this one does.
  const code = answer.status === 504 ? 'deadline_exceeded' : 'internal';
  throw new HoldfastError(code, `${NEXT} answered ${answer.status}.`);
}

/** Returns the request's context without its attempt number, as if that were not propagated. */
function withoutAttempt(): CallContext {
  return new CallContext({ deadlineMs: currentContext()?.deadlineMs, random: host.random });
}

async function finish({ how, onLeft }: Work): Promise<string> {
  if (how === 'fail') throw new HoldfastError('internal', `${NAME} fails, as it was asked to.`);
  if (how === 'dawdle') {
    // The handler ends only when its caller disconnects, which is what the test observes.
    await new Promise<void>((resolve) => onLeft(resolve));
    // This runs after the request log has recorded that the caller disconnected.
    throw new HoldfastError('cancelled', 'Nobody waits for it any more.');
  }
  return 'done';
}

const service = defineService({
  name: NAME,
  upstreams: NEXT === '' ? [] : [NEXT],
  http(app, context) {
    contexts.push(context);
    app.route<{
      Params: {
        readonly via: ServiceChainProtocol;
        readonly how: LastServiceInChainBehaviour;
        readonly id: string;
      };
    }>({
      method: ['GET', 'POST'],
      url: '/task/:via/:how/:id',
      handler: ({ method, params }, reply) => {
        const onLeft = (left: () => void): void => void reply.raw.once('close', left);
        return handle({ ...params, method: method as TestHttpMethod, onLeft }, context);
      },
    });
  },
  grpc: (context) => [
    grpcTestService((method, value, { signal }) => {
      const [via, how, id] = value.split('/') as [
        ServiceChainProtocol,
        LastServiceInChainBehaviour,
        string,
      ];
      const onLeft = (left: () => void): void => signal.addEventListener('abort', left, { once: true });
      return handle({ method, via, how, id, onLeft }, context);
    }),
  ],
});

process.on('disconnect', () => process.exit());
const listed = Array.from({ length: Number(COUNT) }, async (_, index) => {
  const { promise, resolve } = Promise.withResolvers<void>();
  const env = { HOLDFAST_REGISTRY, HOLDFAST_INSTANCE: `${NAME}-${index + 1}`, LOG_LEVEL: 'silent' };
  const onState = (news: { readonly listed?: boolean | undefined }): void => {
    if (news.listed === true) resolve();
  };
  const running = await startService(service, { host, env, onState });
  await promise;
  return running.port;
});
const ports = await Promise.all(listed);
const knowsAll = ({ calls }: ServiceContext): boolean => {
  const [next] = calls.explain(NEXT);
  return next?.instances.length === Number(NEXT_COUNT);
};
if (NEXT !== '') await waitUntil(() => contexts.every(knowsAll), `${NAME} knows all of ${NEXT}`);
process.send?.({ type: 'ready', ports });
