// The registry's side of the wire format. Clients do not load this, and so start without zod.

import { z } from 'zod';
import { limits } from './limits.ts';
import { names } from './names/index.ts';

const text = (charsMax: number) => z.string().max(charsMax);

/** @internal */
export const serviceName = z.string(names.service.rule).regex(names.service.form, names.service.rule);
/** @internal */
export const instanceId = z.string().regex(names.instance.form, names.instance.rule);

/** @internal */
export const incarnation = text(limits.incarnationCharsMax).regex(
  /^[A-Za-z0-9._:-]+$/,
  'must be letters, digits and . _ : -',
);

/**
 * The host becomes part of addresses, so it must be valid in one. A zone id (`%eth0`) has no meaning on other
 * machines.
 */
const host = text(limits.hostCharsMax)
  .regex(/^[A-Za-z0-9._:-]+$/, 'must be a host name or an address')
  .refine((name) => URL.canParse(name.includes(':') ? `http://[${name}]` : `http://${name}`), {
    error: 'must be a host name or an address',
  });
const metadataKey = z.string().min(1).max(limits.metadataKeyCharsMax);
const metadata = z
  .record(metadataKey, text(limits.metadataValueCharsMax))
  .refine((entries) => Object.keys(entries).length <= limits.metadataEntriesMax, {
    error: `must have at most ${limits.metadataEntriesMax} entries`,
  });

export const instanceSchemaFields = {
  incarnation,
  host,
  port: z.int().min(1).max(65_535),
  state: z.enum(['starting', 'ready', 'ejected', 'draining']),
  weight: z.number().min(0).max(limits.weightMax),
  zone: text(limits.zoneCharsMax).optional(),
  metadata: metadata.optional(),
};

/** @internal Body of PUT /v1/services/{service}/instances/{id}. */
export const putBody = z.object({
  ...instanceSchemaFields,
  weight: instanceSchemaFields.weight.default(1),
  leaseMs: z.int().min(limits.leaseMsMin).max(limits.leaseMsMax).default(limits.leaseMs),
  /**
   * The sequence number of this PUT within one run of the process, so that a reordered older PUT is ignored.
   */
  sequence: z.int().min(0).optional(),
});
export type PutInstanceBody = z.input<typeof putBody>;

/** @internal Formats a validation error: `port: Too small: expected number to be >=1`. */
export function explain(error: z.ZodError): string {
  return error.issues
    .slice(0, 3)
    .map(({ path, message }) => (path.length === 0 ? message : `${path.join('.')}: ${message}`))
    .join('; ');
}
