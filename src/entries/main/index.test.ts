import { execFileSync } from 'node:child_process';
import { expect, it } from 'vitest';

/** Runs a program, and returns the packages that it has loaded. */
function packagesLoadedBy(code) {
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
  const options = { cwd: import.meta.dirname, encoding: 'utf8' };
  return JSON.parse(execFileSync(process.execPath, ['--input-type=module', '--eval', program], options));
}

it('the main imports load no package', () => {
  expect(packagesLoadedBy(`await import('holdfast'); await import('holdfast/testing');`)).toEqual([]);
});

it('sql loads Kysely at its first use, and builds the same statements', () => {
  const code = `
    const { sql } = await import('holdfast');
    const build = (tag) => tag\`select \${tag.ref('a.b')} + \${1}\`.toOperationNode();
    const own = build(sql);
    (await import('node:assert')).deepStrictEqual(own, build((await import('kysely')).sql));`;
  expect(packagesLoadedBy(code)).toEqual(['kysely']);
});
