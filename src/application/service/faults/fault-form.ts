import { z } from 'zod';
import type { Fault } from '../../../foundation/host/index.ts';
import { HoldfastError } from '../../../foundation/std/index.ts';

const delayMs = z.number().min(0).max(600_000).optional();
const drop = z.boolean().optional();
const name = z.string().min(1).max(256);

const faultForm = z.discriminatedUnion('kind', [
  z.strictObject({
    kind: z.literal('call'),
    service: name.optional(),
    instance: name.optional(),
    delayMs,
    drop,
  }),
  z.strictObject({ kind: z.literal('network'), peer: name, delayMs, drop }),
  z.strictObject({ kind: z.literal('clock'), offsetMs: z.number().min(-1e12).max(1e12) }),
  z.strictObject({ kind: z.literal('disk'), full: z.boolean().optional(), delayMs }),
  z.strictObject({ kind: z.literal('pause') }),
]);

/** Throws `invalid_argument` for an invalid fault specification. */
export function parseFault(value: unknown): Fault {
  const parsed = faultForm.safeParse(value);
  if (parsed.success) return parsed.data as Fault;
  throw new HoldfastError(
    'invalid_argument',
    `Invalid fault specification: ${z.prettifyError(parsed.error)}`,
  );
}
