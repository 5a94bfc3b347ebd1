import type { ChildProcess } from 'node:child_process';
import type { PrivatePostgresReply } from '../../application/service/index.ts';
import { describeError } from '../../foundation/std/index.ts';
import type { DevelopmentPostgres } from '../development-postgres.ts';
import type { ExtraLaunchOptions } from './driver/launch.ts';

/** Tells a service with `engine: 'postgresql'` that it may ask for a database. */
export const postgresRequestExtras: ExtraLaunchOptions = {
  variables: { HOLDFAST_PRIVATE_POSTGRES: 'ask' },
};

/** `onlyService` is given if the process runs one service. Otherwise each request names its own. */
export function answerPostgresRequests(
  child: ChildProcess,
  postgres: DevelopmentPostgres,
  onlyService?: string,
): void {
  child.on('message', async (message: { readonly type?: unknown; readonly service: string } | null) => {
    if (message?.type !== 'postgres') return;

    const { service } = message;
    const reply = await postgres.variablesOf(onlyService ?? service).then(
      (variables): PrivatePostgresReply => ({ type: 'postgres', service, variables }),
      (error: unknown): PrivatePostgresReply => ({
        type: 'postgres',
        service,
        error: describeError(error),
      }),
    );
    // The callback ignores the error of a process that has ended meanwhile.
    child.send(reply, () => {});
  });
}
