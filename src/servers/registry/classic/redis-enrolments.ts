import { z } from 'zod';
import { jsonOrUndefined } from '../../../foundation/std/index.ts';
import {
  explain,
  type RedisScript,
  type RedisStore,
  redisScript,
  limits as registryLimits,
  type ScriptOutcome,
} from '../../../network/registry/index.ts';
import type {
  AddRegistrationOutcome,
  ListRegistrationsOutcome,
  RegistrationStore,
  RemoveRegistrationOutcome,
  StorageFailure,
  StoredInstanceRegistration,
} from './enrolments.ts';
import { storedRegistrationSchema } from './enrolments-text.ts';

/**
 * The key of a Redis hash from ids to registrations as JSON. A placeholder field with an empty name keeps
 * Redis from deleting the hash when it has no registrations.
 */
const key = 'enrolments';

/** Every script but `begin` returns this, and changes nothing, if the Redis hash is missing. */
const absent = "if redis.call('EXISTS', KEYS[1]) == 0 then return 'lost' end";

/** ARGV: id, the registration, the maximum number of registrations. */
const add = redisScript(`${absent}
local isNew = redis.call('HEXISTS', KEYS[1], ARGV[1]) == 0
if isNew and redis.call('HLEN', KEYS[1]) > tonumber(ARGV[3]) then return 'full' end
redis.call('HSET', KEYS[1], ARGV[1], ARGV[2])
return 'added'`);

/** ARGV: id, incarnation. */
const remove = redisScript(`${absent}
local kept = redis.call('HGET', KEYS[1], ARGV[1])
if not kept or cjson.decode(kept).incarnation ~= ARGV[2] then return 'absent' end
redis.call('HDEL', KEYS[1], ARGV[1])
return 'removed'`);

const list = redisScript(`${absent}
return redis.call('HVALS', KEYS[1])`);

/**
 * Creates the Redis hash from the fields and values in ARGV. It is one command, so a full Redis stores all or
 * nothing.
 */
const begin = redisScript(`if redis.call('EXISTS', KEYS[1]) == 1 then return 'begun' end
redis.call('HSET', KEYS[1], '', '', unpack(ARGV))
return 'begun'`);

/**
 * Stores registrations in Redis for all registries that share a store, using the same connection as the
 * store's leases. If Redis loses its data, the first registry to notice restores the registrations that it
 * has seen.
 */
export class RedisRegistrationStore implements RegistrationStore {
  readonly #store: Pick<RedisStore, 'run'>;
  readonly #onLost: (putBack: number) => void;
  /** The last known content of the Redis hash. */
  #seen: ReadonlyMap<string, StoredInstanceRegistration> = new Map();

  /**
   * `onLost` is called after Redis has lost its data, with the number of restored registrations, if there
   * were any.
   */
  constructor(store: Pick<RedisStore, 'run'>, onLost: (putBack: number) => void) {
    this.#store = store;
    this.#onLost = onLost;
  }

  async list(): Promise<ListRegistrationsOutcome> {
    const outcome = await this.#run(list, []);
    if (outcome.result === 'failed') return failure(outcome);
    const enrolments = decode(outcome.answer);
    if (typeof enrolments === 'string') return unreadable(enrolments);
    this.#seen = new Map(enrolments.map((enrolment) => [enrolment.id, enrolment]));
    return { result: 'kept', enrolments };
  }

  async add(enrolment: StoredInstanceRegistration): Promise<AddRegistrationOutcome> {
    const { id } = enrolment;
    const outcome = await this.#run(add, [id, encode(enrolment), String(registryLimits.enrolmentsMax)]);
    if (outcome.result === 'failed') return failure(outcome);
    const response = z.enum(['added', 'full']).safeParse(outcome.answer);
    if (!response.success) return unreadable(explain(response.error));
    if (response.data === 'added') this.#seen = new Map(this.#seen).set(id, enrolment);
    return { result: response.data };
  }

  async remove({
    id,
    incarnation,
  }: Pick<StoredInstanceRegistration, 'id' | 'incarnation'>): Promise<RemoveRegistrationOutcome> {
    const outcome = await this.#run(remove, [id, incarnation]);
    if (outcome.result === 'failed') return failure(outcome);
    const response = z.enum(['removed', 'absent']).safeParse(outcome.answer);
    if (!response.success) return unreadable(explain(response.error));
    if (this.#seen.get(id)?.incarnation === incarnation) {
      this.#seen = new Map([...this.#seen].filter(([other]) => other !== id));
    }
    return { result: response.data };
  }

  async #run(script: RedisScript, args: readonly string[]): Promise<ScriptOutcome> {
    const outcome = await this.#store.run(script, key, args);
    if (outcome.result === 'failed' || outcome.answer !== 'lost') return outcome;
    const seen = [...this.#seen.values()];
    const fields = seen.flatMap((enrolment) => [enrolment.id, encode(enrolment)]);
    const begun = await this.#store.run(begin, key, fields);
    // The caller's change has definitely not been made, even if the failed script that restores the hash did
    // run.
    if (begun.result === 'failed') return { ...begun, mayHaveRun: false };
    if (seen.length > 0) this.#onLost(seen.length);
    return this.#store.run(script, key, args);
  }
}

function encode({ service, id, host, port, incarnation }: StoredInstanceRegistration): string {
  return JSON.stringify({ service, id, host, port, incarnation });
}

/**
 * Returns the registrations, or an error message. They are validated because they list the hosts to which
 * passwords are sent.
 */
function decode(response: unknown): readonly StoredInstanceRegistration[] | string {
  const texts = z.array(z.string()).safeParse(response);
  if (!texts.success) return explain(texts.error);
  const enrolments: StoredInstanceRegistration[] = [];
  for (const text of texts.data.filter((value) => value !== '')) {
    const parsed = storedRegistrationSchema.safeParse(jsonOrUndefined(text));
    if (!parsed.success) return explain(parsed.error);
    enrolments.push(parsed.data);
  }
  return enrolments;
}

function failure(outcome: Extract<ScriptOutcome, { result: 'failed' }>): StorageFailure {
  const { noRoom, mayHaveRun } = outcome;
  const why = outcome.why.replace(/\.$/, '');
  if (!mayHaveRun) return { result: 'failed', noRoom, why };
  return { result: 'failed', noRoom, why: `${why} (it may have been stored all the same)`, isUnsure: true };
}

function unreadable(why: string): StorageFailure {
  return { result: 'failed', noRoom: false, why: `the registrations in Redis are damaged: ${why}` };
}
