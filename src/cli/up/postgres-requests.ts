import type { ChildProcess } from 'node:child_process';
import type { PrivatePostgresReply } from '../../application/service/index.ts';
import { describeError } from '../../foundation/std/index.ts';
import type { DevelopmentPostgres } from '../development-postgres.ts';
import type { ExtraLaunchOptions } from './driver/launch.ts';

/** Tells a service with `engine: 'postgresql'` that it may ask for a database. */
export const postgresRequestExtras: ExtraLaunchOptions = {
  variables: { HOLDFAST_PRIVATE_POSTGRES: 'ask' },
};

export function answerPostgresRequests(
  child: ChildProcess,
  service: string,
  postgres: DevelopmentPostgres,
): void {
  child.on('message', async (message: { readonly type?: unknown } | null) => {
    if (message?.type !== 'postgres') return;

    const reply = await postgres.variablesOf(service).then(
      (variables): PrivatePostgresReply => ({ type: 'postgres', variables }),
      (error: unknown): PrivatePostgresReply => ({ type: 'postgres', error: describeError(error) }),
    );
    // The callback ignores the error of a process that has ended meanwhile.
    child.send(reply, () => {});
  });
}
