import { randomUUID } from 'node:crypto';
import { setTimeout } from 'node:timers/promises';
import { freePort } from 'holdfast/service/testing';
import { median } from '../measure/rounds.ts';
import { ProjectProgram } from './program.ts';
import { editFile, holdfastBin, instancesPerService, writeConfig } from './project.ts';

export interface ReloadTimes {
  /** Until the last old instance begins to drain, from when callers no longer choose it. */
  readonly oldCodeGoneMs: number;
  readonly allRestartedMs: number;
}

export type Reloads = Record<'service' | 'contract', ReloadTimes>;

/** A developer's pause between edits, in which the work that follows a start or a reload ends. */
const pauseMs = 3_000;
const orderEveryMs = 200;
export const editsPerRound = 3;

/** Starts `holdfast up --watch`, and edits one service and then the contracts of all. */
export async function measureReloads(project: string, serviceCount: number): Promise<Reloads> {
  const port = await freePort();
  const config = writeConfig(project, serviceCount, port);
  await using up = new ProjectProgram(project, [holdfastBin, '--config', config, 'up', '--watch'], port);
  await up.msUntil(/Watching for changes|are ready/, 2);

  const reload = async (file: string, affectedCount: number): Promise<ReloadTimes> => {
    await placeOrder(up);
    await setTimeout(pauseMs);

    editFile(project, file);
    const times = Promise.all([
      up.msUntil(/service=\S+ draining/, affectedCount * instancesPerService),
      up.msUntil(/runs the new code/, affectedCount),
    ]);
    const [[oldCodeGoneMs, allRestartedMs]] = await Promise.all([times, placeOrdersUntil(up, times)]);
    return { oldCodeGoneMs, allRestartedMs };
  };
  return {
    service: await reload('app/mail.ts', 1),
    contract: await reload('app/contracts.ts', serviceCount),
  };
}

/** `node --watch` has one process, so both times are the same. */
export async function measureFloorReloads(project: string): Promise<Reloads> {
  const port = await freePort();
  await using server = new ProjectProgram(project, ['--watch', 'floor/main.ts'], port, { PORT: `${port}` });
  await server.msUntil(/listening/);

  const reload = async (file: string): Promise<ReloadTimes> => {
    await setTimeout(pauseMs);
    editFile(project, file);
    const ms = await server.msUntil(/listening/);
    return { oldCodeGoneMs: ms, allRestartedMs: ms };
  };
  return { service: await reload('floor/main.ts'), contract: await reload('floor/contracts.ts') };
}

/** Resolves to the median time from the save of a contract to the first response of the new code. */
export async function measureServeReloadMs(project: string, serviceCount: number): Promise<number> {
  const port = await freePort();
  const config = writeConfig(project, serviceCount, port);
  await using serve = new ProjectProgram(
    project,
    [holdfastBin, '--config', config, 'serve', '--watch'],
    port,
  );
  await serve.msUntil(/Watching for changes/);

  return await medianMsOfEdits(async () => {
    editFile(project, 'app/contracts.ts');
    await serve.msUntil(/listening/);
    await serve.request('/mail/ada@example.com');
  });
}

/** The same for `node --watch`. */
export async function measureFloorReloadMs(project: string): Promise<number> {
  const port = await freePort();
  await using server = new ProjectProgram(project, ['--watch', 'floor/main.ts'], port, { PORT: `${port}` });
  await server.msUntil(/listening/);

  return await medianMsOfEdits(async () => {
    editFile(project, 'floor/contracts.ts');
    await server.msUntil(/listening/);
    await server.request('/mail/ada@example.com');
  });
}

async function medianMsOfEdits(editAndRequest: () => Promise<void>): Promise<number> {
  const times: number[] = [];
  for (let edit = 0; edit < editsPerRound; edit++) {
    await setTimeout(pauseMs);
    const startMs = performance.now();
    await editAndRequest();
    times.push(performance.now() - startMs);
  }
  return median(times);
}

/** Uses all three services of the template. */
async function placeOrder(up: ProjectProgram): Promise<void> {
  const id = randomUUID();
  await up.request('/orders', { id, email: `${id}@example.com`, cents: 250 });
  await up.request(`/mail/${id}@example.com`);
}

/** A request that is lost during the reload fails the benchmark. */
async function placeOrdersUntil(up: ProjectProgram, done: Promise<unknown>): Promise<void> {
  while (!(await Promise.race([done, setTimeout(orderEveryMs, false)]))) await placeOrder(up);
}
