import { join } from 'node:path';
import type { FastifyInstance, FastifyReply, FastifyRequest, onSendHookHandler } from 'fastify';
import { admitsLabClients, checkClaim, type ServiceContext } from '../../../application/service/index.ts';
import { HoldfastError, keyHeader } from '../../../foundation/std/index.ts';
import {
  type ProbesHeld,
  type RegistryStore,
  limits as registryLimits,
} from '../../../network/registry/index.ts';
import { KeylessRegistrationPolicy } from './access.ts';
import { ProbedInstanceRegistry, type RegisterInstanceOutcome } from './classic-registry.ts';
import type { RegistrationStore, StorageFailure } from './enrolments.ts';
import { limits } from './limits.ts';
import { LocalRegistrationStore } from './local-enrolments.ts';
import { parseInstanceRegistration } from './registration.ts';

/**
 * Adds `POST /register {host, type}`, and resumes probing the instances registered before a restart. Unless
 * `enrolments` is given, they are stored in the data folder, or in memory if there is none. Throws a
 * HoldfastError for an invalid or unsafe environment.
 */
export async function addInstanceRegistrationRoute(
  app: FastifyInstance,
  store: RegistryStore,
  context: ServiceContext,
  enrolments?: RegistrationStore,
): Promise<ProbedInstanceRegistryHooks> {
  const { env, host, log } = context;
  const access = new KeylessRegistrationPolicy({
    auth: env.variables.AUTH,
    allow: env.variables.REGISTER_ALLOW,
    listensOn: env.host,
    isInLabContainer: env.variables.HOLDFAST_LAB === 'container',
  });
  if (access.isLab) log.warn({ error: labWarning });
  const isOpen = access.isLab || env.clusterKey !== undefined;
  if (isOpen && enrolments === undefined && env.dataFolder === undefined) {
    log.info('classic registrations are lost with a restart', { set: 'HOLDFAST_DATA' });
  }
  const kept = enrolments ?? (await openEnrolments(context));
  const classic = await ProbedInstanceRegistry.start({ host, log, store, enrolments: kept });
  context.onDrain(() => void classic.close());
  app.addHook('onClose', () => classic.close());
  addRoute(app, classic, access, context);
  return {
    held: () => classic.held,
    async endProbing(service, id, incarnation) {
      const ended = await classic.end(service, id, incarnation);
      if (typeof ended !== 'boolean') throw storageError(ended);
      return ended;
    },
  };
}

/** What the registry's other routes need from the `POST /register` implementation. */
export interface ProbedInstanceRegistryHooks {
  /**
   * Set while most instances fail their probes at the same time and are therefore kept listed
   * (self-preservation mode).
   */
  held(): ProbesHeld | undefined;
  /**
   * Must be called before an instance is removed, or its next probe would list it again. Ends the probing if
   * the given incarnation is the listed one, or none is listed, and returns whether it did. Throws
   * `unavailable` if that could not be stored: then nothing has changed, or the error says that it may have.
   */
  endProbing(service: string, id: string, incarnation: string): Promise<boolean>;
}

const labWarning =
  'AUTH=lab: ANY CLIENT that reaches this registry may register instances of this machine, and those of ' +
  'REGISTER_ALLOW, without a key. They are sent what users send, passwords too. Never use it outside a lab.';

async function openEnrolments({ env, host, log }: ServiceContext): Promise<RegistrationStore> {
  if (env.dataFolder === undefined) return new LocalRegistrationStore();

  // What was registered without the key under `--lab` must get no passwords after it.
  const folder = admitsLabClients(env) ? join(env.dataFolder, 'lab') : env.dataFolder;
  return LocalRegistrationStore.open(host, folder, ({ file, keptAs }) => {
    const error = `${file} is damaged: what was registered in the classic form has to register again.`;
    log.error({ error, kept_as: keptAs });
  });
}

function addRoute(
  app: FastifyInstance,
  classic: ProbedInstanceRegistry,
  access: KeylessRegistrationPolicy,
  context: ServiceContext,
): void {
  const withKey = new WeakSet<FastifyRequest>();
  // Unless `AUTH=lab` is set, a request without the cluster key is rejected before its body is read.
  const onRequest = async (request: FastifyRequest, reply: FastifyReply): Promise<void> => {
    if (await hasKey(context, app, request, reply)) withKey.add(request);
    else if (!access.isLab) throw keyRequired(context);
  };
  app.post('/register', { onRequest, onSend: errorsAsDetail }, async (request, reply) => {
    // A web page in a local browser could send this request too. Browsers reveal that by sending Origin.
    const isFromPage = request.headers.origin !== undefined;
    if (!withKey.has(request) && isFromPage) throw fromPage();
    const registration = parseInstanceRegistration(request.body);
    if (!withKey.has(request) && !access.mayRegister(registration.host)) throw notAllowed();
    checkClaim(request, registration.service);
    const outcome = await classic.register(registration);
    if (outcome.result === 'failed' && outcome.noRoom) {
      const detail = 'There is no disk space to store the registration: nothing has changed.';
      return reply.code(507).send({ detail });
    }
    if (outcome.result !== 'registered') throw registrationError(outcome);
    return { message: `Service registered: ${registration.sentHost} as ${registration.sentType}` };
  });
}

/** Whether there is a cluster key, and the request carries it. */
function hasKey(
  { env, requireCaller }: ServiceContext,
  app: FastifyInstance,
  request: FastifyRequest,
  reply: FastifyReply,
): Promise<boolean> {
  if (env.clusterKey === undefined) return Promise.resolve(false);
  return new Promise((resolve) => {
    requireCaller('*').call(app, request, reply, (error) => resolve(error === undefined));
  });
}

/**
 * Formats errors as `{"detail"}`, which `POST /register` clients expect, with the same message as on the
 * other routes.
 */
const errorsAsDetail: onSendHookHandler = (_request, reply, payload, done) => {
  if (reply.statusCode < 400 || typeof payload !== 'string') {
    done(null, payload);
    return;
  }
  const body = JSON.parse(payload) as { readonly error?: { readonly message?: unknown } };
  done(null, body.error === undefined ? payload : JSON.stringify({ detail: body.error.message }));
};

function keyRequired({ env }: ServiceContext): HoldfastError {
  const text =
    env.clusterKey === undefined
      ? 'Registering needs a cluster key: start the registry with CLUSTER_KEY, or, in a lab, with AUTH=lab.'
      : `Registering needs the cluster key in the header ${keyHeader}.`;
  return new HoldfastError('unauthenticated', text);
}

function fromPage(): HoldfastError {
  const how = `send the key in the header ${keyHeader}, from a program`;
  const text = `A web page may not register anything: ${how}.`;
  return new HoldfastError('unauthenticated', text);
}

function notAllowed(): HoldfastError {
  const text =
    'Without the cluster key only hosts of this machine may be registered, and those that REGISTER_ALLOW ' +
    `of the registry names: send the key in the header ${keyHeader}, or have the host allowed.`;
  return new HoldfastError('unauthenticated', text);
}

function registrationError(
  outcome: Exclude<RegisterInstanceOutcome, { result: 'registered' }>,
): HoldfastError {
  if (outcome.result === 'failed') return storageError(outcome);
  if (outcome.result === 'unavailable') {
    return new HoldfastError('unavailable', outcome.why, { retryAfterMs: limits.retryAfterMs });
  }
  const text =
    outcome.result === 'full'
      ? `${registryLimits.enrolmentsMax} instances are registered in this form, and no more are possible.`
      : `It cannot be listed: ${outcome.why}.`;
  return new HoldfastError('resource_exhausted', text, { retryAfterMs: limits.retryAfterMs });
}

function storageError({ why, isUnsure }: StorageFailure): HoldfastError {
  const text = `The registry could not store the change: ${why}. Try again.`;
  const { retryAfterMs } = limits;
  return new HoldfastError('unavailable', text, { retryAfterMs, mayHaveExecuted: isUnsure === true });
}
