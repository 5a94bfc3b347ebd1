import type { Host } from 'holdfast/host';
import { Links, type LinksOptions } from 'holdfast/link';
import type { ReplicatedLog } from 'holdfast/replicated-log';
import { must } from 'holdfast/std';
import type { KeyValueStateMachine } from './values.ts';

/**
 * The request kinds of the binary link protocol. The payload of `put` is a command as stored in the log, and
 * the payload of `get` is a key.
 */
export const keyValueRequestKinds = { put: 1, get: 2 } as const;

interface ServeOptions extends Pick<LinksOptions, 'address' | 'session'> {
  readonly host: Host;
  readonly log: ReplicatedLog;
  readonly values: KeyValueStateMachine;
}

export function serveKeyValueOverLinks({
  host,
  address,
  session,
  log,
  values,
}: ServeOptions): Promise<void> {
  const links = new Links({
    host,
    address,
    session,
    listener: {
      up: () => undefined,
      down: () => undefined,
      message: () => undefined,
      request(_link, kind, payload, reply) {
        if (kind === keyValueRequestKinds.put) {
          log.propose(payload, (answer) => {
            if (answer.kind === 'applied') reply.answer(answer.result);
            else reply.refuse(answer.kind);
          });
          return;
        }
        log.read((answer) => {
          const value = answer === 'ready' ? values.get(Buffer.from(payload).toString()) : undefined;
          if (value === undefined) reply.refuse(answer === 'ready' ? 'missing' : answer);
          else reply.answer(value);
        });
      },
    },
  });
  const port = Number(must(address.split(':')[1], 'a port'));
  return new Promise((resolve, reject) => {
    host.network.listen(
      { host: '127.0.0.1', port },
      (connection) => links.accept(connection),
      (outcome) => (outcome.ok ? resolve() : reject(new Error(outcome.failure.message))),
    );
  });
}
