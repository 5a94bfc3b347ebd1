import { describeError } from '../../../../foundation/std/index.ts';
import { RedisFailure } from '../../../redis/index.ts';
import { limits } from '../../limits.ts';

type Explain = (where: string) => string;

/** Patterns match anywhere in Redis' reply, because scripts wrap the errors of the commands they call. */
const explanations: readonly (readonly [RegExp, Explain])[] = [
  [/\bOOM\b/, (where) => `${where} is full: give it more maxmemory, or remove other data.`],
  [/\b(READONLY|MASTERDOWN)\b/, (where) => `${where} is a read-only replica: name the primary in the URL.`],
  [/\bMISCONF\b/, (where) => `${where} takes no writes because it cannot save to its disk: see its log.`],
  [/\bNOREPLICAS\b/, (where) => `${where} takes no writes because it lacks replicas: see its log.`],
  [/\bLOADING\b/, (where) => `${where} is still loading its data.`],
  [/\bBUSY\b/, (where) => `${where} is busy with another client's script.`],
  [
    /\b(NOAUTH|WRONGPASS)\b|AUTH failed|without any password configured/,
    (where) => `${where} refuses the user or the password in the URL.`,
  ],
  [
    /\bNOPERM\b/,
    (where) => `The user in the URL lacks rights on ${where}: the registry runs scripts on its own keys.`,
  ],
  [/\bCROSSSLOT\b|\bMOVED\b/, (where) => `${where} is a Redis Cluster, which the registry cannot use.`],
  [
    /self.signed|unable to (verify|get local issuer)/,
    (where) => `${where} has a certificate that is not trusted: name its CA in NODE_EXTRA_CA_CERTS.`,
  ],
  [/max number of clients/, (where) => `${where} takes no more connections: raise its maxclients.`],
];

/** Converts the error of a connection or a command into a readable failure. */
export function redisFailure(error: unknown, shown: string): RedisFailure {
  if (error instanceof RedisFailure) return error;
  const where = `Redis at ${shown}`;
  const text = describeError(error).replace(/\s+/g, ' ').slice(0, limits.storeReplyCharsMax);
  for (const [pattern, explain] of explanations) {
    if (pattern.test(text)) return new RedisFailure(explain(where), { cause: error });
  }
  return new RedisFailure(`${where} cannot be used: ${text.replace(/\.$/, '')}.`, { cause: error });
}
