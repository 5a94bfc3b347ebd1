import { freePort } from 'holdfast/service/testing';
import { ProjectProgram } from './program.ts';
import { holdfastBin, writeConfig } from './project.ts';

/** Resolves to the CPU time of `holdfast serve` until its first response. */
export async function measureServeCpuMs(project: string, serviceCount: number): Promise<number> {
  const port = await freePort();
  const config = writeConfig(project, serviceCount, port);
  return cpuMsToFirstResponse(project, [holdfastBin, '--config', config, 'serve'], port);
}

export async function measureFloorCpuMs(project: string): Promise<number> {
  return cpuMsToFirstResponse(project, ['floor/main.ts'], await freePort());
}

async function cpuMsToFirstResponse(
  project: string,
  words: readonly string[],
  port: number,
): Promise<number> {
  await using server = new ProjectProgram(project, words, port, { HOST: '127.0.0.1', PORT: `${port}` });
  await server.msUntil(/listening/);
  await server.request('/mail/ada@example.com');
  return server.cpuMs;
}
