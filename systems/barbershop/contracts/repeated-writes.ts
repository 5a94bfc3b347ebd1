import type { Operation } from 'holdfast';

/**
 * The gateway retries every PUT and DELETE, and gives all attempts of one write the same key. This has each
 * such operation look the key up, so that a late attempt does not undo a later write.
 *
 * That stops an attempt which begins late, but not one which stalls in its handler. So an operation that
 * could overwrite a later write declares the key itself, and writes through `tx`.
 *
 * A key's response is stored. So an operation with a file, or with an output that may name customers, is not
 * retried, unless it declares a key itself.
 */
export function withRepeatedWrites<const Operations extends Readonly<Record<string, Operation>>>(
  operations: Operations,
): Operations {
  const entries = Object.entries(operations).map(([name, each]) => [
    name,
    { ...repetitionOf(each), ...each },
  ]);
  return Object.fromEntries(entries);
}

function repetitionOf({ http, upload, output, idempotencyKey }: Operation): Partial<Operation> {
  const isRetried = http?.startsWith('PUT ') || http?.startsWith('DELETE ');
  if (!isRetried || idempotencyKey !== undefined) return {};

  const isStorable = upload === undefined && output === undefined;
  return isStorable ? { idempotencyKey: 'header' } : { idempotent: false };
}
