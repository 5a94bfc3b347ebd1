import { expect, it } from 'vitest';
import { nodeOutput } from '../../foundation/host/testing/index.ts';

/** Runs a program, and returns the packages that it has loaded. */
async function packagesLoadedBy(code) {
  const program = `
    import { registerHooks } from 'node:module';
    const packages = new Set();
    registerHooks({
      load(url, context, next) {
        packages.add(/node_modules.([^/]+)/.exec(url)?.[1]);
        return next(url, context);
      },
    });
    ${code}
    console.log(JSON.stringify([...packages].filter(Boolean)));`;
  const options = { cwd: import.meta.dirname, plain: true };
  return JSON.parse(await nodeOutput(['--input-type=module', '--eval', program], options));
}

it('the main imports load no package', async () => {
  expect(await packagesLoadedBy(`await import('holdfast'); await import('holdfast/testing');`)).toEqual([]);
});

it("the database module does not load PostgreSQL's driver before it is needed", async () => {
  expect(await packagesLoadedBy(`await import('holdfast/database');`)).not.toContain('pg');
});

it('sql loads Kysely at its first use, and builds the same statements', async () => {
  const code = `
    const { sql } = await import('holdfast');
    const build = (tag) => tag\`select \${tag.ref('a.b')} + \${1}\`.toOperationNode();
    const own = build(sql);
    (await import('node:assert')).deepStrictEqual(own, build((await import('kysely')).sql));`;
  expect(await packagesLoadedBy(code)).toEqual(['kysely']);
});
