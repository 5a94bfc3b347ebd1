import { expect, it } from 'vitest';
import { defineApi, implement } from '../../../application/api/index.ts';
import { compareReleases } from '../compare/releases.ts';
import { extractServiceDeclarations } from '../declarations/describe.ts';
import type { DeclaredRelease } from '../declarations/wire.ts';

type ServiceOptions = Readonly<Record<string, unknown>>;
type Row<Given> = [title: string, before: Given, after: Given, ...expected: RegExp[]];

async function release({ operation = {}, ...options }: ServiceOptions): Promise<DeclaredRelease> {
  const service = implement(defineApi('shop', { op: operation as object }), {
    handlers: { op() {} },
    ...options,
  } as never);
  return structuredClone({ shop: await extractServiceDeclarations(service as never) });
}

/** Each row has a title, both releases, and a pattern for each change that is expected. */
export function compares<Given>(build: (given: Given) => ServiceOptions, rows: Row<Given>[]): void {
  it.each(rows)('%s', async (_, before, after, ...expected) => {
    const changes = await compareReleases(
      await release(build(before)),
      await release(build(after)),
      import.meta.dirname,
    );
    const lines = changes.map(
      ({ severity, id, problem, remedy }) => `${severity} ${id} ${problem} ${remedy}`,
    );
    expect(lines).toEqual(expected.map((pattern) => expect.stringMatching(pattern)));
  });
}
