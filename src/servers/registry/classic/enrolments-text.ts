import { createHash } from 'node:crypto';
import { z } from 'zod';
import { jsonOrUndefined } from '../../../foundation/std/index.ts';
import {
  incarnation,
  instanceId,
  putBody,
  limits as registryLimits,
  serviceName,
} from '../../../network/registry/index.ts';
import type { StoredInstanceRegistration } from './enrolments.ts';

/**
 * The registrations file is JSON with a version and a checksum, in one canonical form. A single changed byte
 * invalidates it, because it lists the hosts to which passwords are sent.
 */
const version = 1;

export const storedRegistrationSchema = z.object({
  service: serviceName,
  id: instanceId,
  host: putBody.shape.host,
  port: putBody.shape.port,
  incarnation,
});

const shape = z.object({
  version: z.literal(version),
  sha256: z.string(),
  enrolments: z.array(storedRegistrationSchema).max(registryLimits.enrolmentsMax),
});

export function encodeStoredRegistrations(enrolments: readonly StoredInstanceRegistration[]): string {
  const plain = enrolments.map(({ service, id, host, port, incarnation: life }) => {
    return { service, id, host, port, incarnation: life };
  });
  const sha256 = createHash('sha256').update(JSON.stringify(plain)).digest('hex');
  return `${JSON.stringify({ version, sha256, enrolments: plain }, undefined, 1)}\n`;
}

/** Undefined for anything that `encodeStoredRegistrations` did not write. */
export function decodeStoredRegistrations(text: string): readonly StoredInstanceRegistration[] | undefined {
  const parsed = shape.safeParse(jsonOrUndefined(text));
  if (!parsed.success) return undefined;
  const { enrolments } = parsed.data;
  return encodeStoredRegistrations(enrolments) === text ? enrolments : undefined;
}
