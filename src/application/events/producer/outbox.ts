import type { Host } from '../../../foundation/host/index.ts';
import { describeFieldProblems, encodePayload, type Schema } from '../../../foundation/schema/index.ts';
import { HoldfastError, hash32 } from '../../../foundation/std/index.ts';
import { currentTraceparent } from '../../../network/calls/serving/index.ts';
import { type Outbox, PlatformStatement } from '../../../storage/database/index.ts';
import type { EventType } from '../event.ts';
import { limits } from '../limits.ts';

/**
 * A batch is sent as one JSON array, which is much cheaper than separate SQL parameters. `key` is an
 * element's index.
 */
const elementsOf = {
  sqlite: 'json_each(?)',
  postgresql: 'jsonb_array_elements(?) WITH ORDINALITY AS elements (value, key)',
};

/** Returns the function behind `tx.publish`, which inserts events that have no position yet. */
export function outboxWriter(
  system: keyof typeof elementsOf,
  publishes: readonly EventType[],
  { clock, random }: Pick<Host, 'clock' | 'random'>,
  inputSchemas: readonly Schema[] = [],
): Outbox['add'] {
  const types = new Map(publishes.map((type) => [type.name, type]));
  const insertSql = `INSERT INTO holdfast_events (service, name, trace, created, key, hash, payload, uid)
    SELECT ?, ?, ?, CAST(? AS BIGINT), value ->> 0, CAST(value ->> 1 AS INTEGER), value ->> 2, value ->> 3
    FROM ${elementsOf[system]} ORDER BY key`;
  const insert = new PlatformStatement(system, insertSql, 'deferred');

  return async (tx, { name }, payloads) => {
    const type = types.get(name);
    if (type === undefined) throw misuse(`The service cannot publish ${name}: list it in its "publishes".`);

    const trace = currentTraceparent() ?? null;
    const created = Math.floor(clock.wallMs());

    for (let start = 0; start < payloads.length; start += limits.batchMax) {
      const rows = [];
      // Event ids are random, because a database counter would repeat its values after a restore or a
      // failover.
      const prefix = Buffer.from(random.bytes(12)).toString('hex');
      for (const given of payloads.slice(start, start + limits.batchMax)) {
        const { key, payload } = await encode(type, given, inputSchemas);
        const hash = (type.key === undefined ? random.u32() : hash32(key)) >>> 1;
        rows.push([key.toWellFormed(), hash, payload, `${prefix}-${rows.length}`]);
      }

      await insert.run(tx, [type.source, name, trace, created, JSON.stringify(rows)]);
    }
  };
}

/** Validates a payload and returns its key and JSON. Fields that the schema does not name are left out. */
async function encode(
  type: EventType,
  given: unknown,
  inputSchemas: readonly Schema[],
): Promise<{ key: string; payload: string }> {
  const encoded = await encodePayload(type.payload, given, inputSchemas);
  if (encoded.problems !== undefined) {
    throw misuse(
      `The payload of ${type.name} does not match its schema: ${describeFieldProblems(encoded.problems)}`,
    );
  }

  const { value, text: payload } = encoded;
  if (payload.length > limits.payloadLengthMax) {
    throw misuse(
      `The payload of ${type.name} has ${payload.length} characters, over ${limits.payloadLengthMax}.`,
    );
  }
  if (type.key === undefined) return { key: '', payload };

  const key = type.key(value as never);
  const isKey = Number.isFinite(key) || (typeof key === 'string' && !key.includes('\0'));
  // The `=` prefix keeps every real key distinct from the empty key, which marks an event that has no
  // ordering key.
  if (isKey && String(key).length <= limits.keyLengthMax) return { key: `=${key}`, payload };
  throw misuse(
    `The key of ${type.name} must be a number or a text of up to ${limits.keyLengthMax} characters.`,
  );
}

const misuse = (text: string): HoldfastError => new HoldfastError('internal', text);
