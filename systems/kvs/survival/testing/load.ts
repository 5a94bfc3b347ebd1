import { until } from 'holdfast/service/testing';
import { expect } from 'vitest';
import { KvsLoadClients } from '../../load/clients.ts';
import type { KvsInstanceProcess } from '../../testing/instance.ts';
import { limits } from './limits.ts';

/** The drill's clients without pauses between requests, plus methods that tests wait on. */
export class ContinuousKvsLoadClients extends KvsLoadClients {
  constructor(replicas: readonly KvsInstanceProcess[], sessions: number) {
    super({ addresses: replicas.map(({ address }) => address), sessions });
  }

  get answered(): number {
    return this.sessions.reduce((sum, { answered }) => sum + answered, 0);
  }

  /** Resolves after this many more responses. */
  async more(answers: number): Promise<void> {
    const before = this.answered;
    const isThere = async (): Promise<boolean> => this.answered >= before + answers;
    await until(isThere, `${answers} more answers`, limits.waitMs);
  }

  /** Resolves when every session has had another response. */
  async everySessionAnswered(): Promise<void> {
    const before = this.sessions.map(({ answered }) => answered);
    const isThere = async (): Promise<boolean> =>
      this.sessions.every(({ answered }, index) => answered > (before[index] as number));
    await until(isThere, 'every session goes on', limits.waitMs);
  }

  /** Asserts that all of the store's guarantees held. */
  async verify(): Promise<void> {
    const checks = await this.check();
    expect(checks.flatMap(({ counterExample }) => counterExample)).toEqual([]);
  }
}
