import { readFileSync } from 'node:fs';
import { afterEach, describe, expect, it } from 'vitest';
import { fixtureConfigText, TestFolder, twoServicesConfig } from '../testing/harness.ts';

let folder: TestFolder;
afterEach(() => folder.close());

describe('holdfast gateway', () => {
  it('explain shows the route of a URL, and queries a running gateway for instances', async () => {
    const config = fixtureConfigText(twoServicesConfig).replace(
      '  load,',
      "  load,\n  routes: [{ prefix: '/a', service: 'echo-a' }],",
    );
    folder = new TestFolder(config);
    const alone = await folder.run('gateway', 'explain', 'http://localhost:8000/a/x?y', '--method', 'put');
    expect(alone.out).toMatch(/^PUT \/a\/x\?y goes to echo-a as \/x\?y\n {2}by the route \/a\/\*\n/);
    expect(alone.err).toBe('The gateway does not run here: the instances cannot be listed.\n');
    await folder.up();
    // The fixture that replaces the gateway has no upstreams.
    const running = await folder.run('gateway', 'explain', '/a');
    expect([running.code, running.err]).toEqual([0, '']);
  });

  it('validate checks the topology or a file, and reports the line of each error', async () => {
    folder = new TestFolder(fixtureConfigText(twoServicesConfig));
    expect(await folder.run('gateway', 'validate')).toEqual({
      code: 0,
      out: 'holdfast.config.ts is right: 0 routes to 0 services.\n',
      err: '',
    });
    folder.write('gateway.json', '{\n  "routes": [{ "prefix": "/a", "servcie": "a" }]\n}\n');
    const { code, err } = await folder.run('gateway', 'validate', 'gateway.json');
    expect(code).toBe(1);
    expect(err).toContain(
      'gateway.json:2:32 routes[0].servcie: is not known here. Did you mean service?\n',
    );
    expect((await folder.run('gateway', 'validate', 'none.json')).err).toMatch(
      /^none.json cannot be read: ENOENT/,
    );
    expect((await folder.run('gateway', 'explain')).code).toBe(2);
  });

  it('schema prints the same schema as docs/reference/gateway.schema.json', async () => {
    folder = new TestFolder();
    const published = readFileSync(
      new URL('../../../docs/reference/gateway.schema.json', import.meta.url),
      'utf8',
    );
    const { out } = await folder.run('gateway', 'schema');
    const hint = 'npx holdfast gateway schema > docs/reference/gateway.schema.json && npm run format';
    expect(JSON.parse(published), `write it anew: ${hint}`).toEqual(JSON.parse(out));
  });
});
