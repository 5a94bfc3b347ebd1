import { mkdtemp, open, readdir, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { freePort, until } from 'holdfast/service/testing';
import { afterEach, expect, it } from 'vitest';
import { getKeyValue, KvsTestCluster, putKeyValue, responseCausalMetadataOf } from './testing/cluster.ts';
import { KvsInstanceProcess } from './testing/instance.ts';

/** Tests what is logged and served when a journal is corrupt. */

const endings: (() => Promise<unknown>)[] = [];

afterEach(async () => {
  await Promise.all(endings.splice(0).map((end) => end()));
});

/** Corrupts one byte of `text` in the journal. */
async function damage(folder: string, text: string): Promise<void> {
  for (const name of await readdir(folder)) {
    const file = path.join(folder, name);
    const at = (await readFile(file)).indexOf(text);
    if (at < 0) continue;
    const handle = await open(file, 'r+');
    await handle.write(Buffer.from([0xff]), 0, 1, at);
    await handle.close();
    return;
  }
  throw new Error(`There is no ${text} in ${folder}.`);
}

it('a corrupt journal is logged and its intact part served', async () => {
  const folder = await mkdtemp(path.join(tmpdir(), 'holdfast-kvs-'));
  const kvs = await new KvsInstanceProcess(await freePort(), { DATA_DIR: folder }).start();
  endings.push(async () => {
    await kvs.kill();
    await rm(folder, { recursive: true, force: true });
  });
  for (const key of ['before', 'hit-by-damage', 'after']) {
    expect((await kvs.ask('PUT', `/kvs/${key}`, { value: 1 })).status).toBe(201);
  }
  await kvs.kill();
  await damage(path.join(folder, 'journal'), 'hit-by-damage');
  await kvs.start();
  expect(await kvs.line(/status=damaged/)).toMatch(/ ERROR .*file=\S+ offset=\d+ where=middle/);
  expect((await kvs.ask('GET', '/kvs/before')).status).toBe(200);
  expect((await kvs.ask('GET', '/kvs/hit-by-damage')).status).toBe(404);
  expect((await kvs.ask('PUT', '/kvs/after', { value: 2 })).status).toBeLessThan(300);
});

it('a replica recovers corrupted records from its peers', async () => {
  const cluster = await KvsTestCluster.start(2);
  endings.push(() => cluster.stop());
  const [first, second] = cluster.replicas as [KvsInstanceProcess, KvsInstanceProcess];
  let metadata: unknown = null;
  for (const key of ['before', 'hit-by-damage', 'after']) {
    metadata = responseCausalMetadataOf(await putKeyValue(first, key, 1, metadata));
  }
  await until(
    async () => (await getKeyValue(second, 'after', metadata)).status === 200,
    'the second has it',
  );
  await first.kill();
  await damage(path.join(cluster.folderOf(first), 'journal'), 'hit-by-damage');
  await first.start();
  await first.line(/status=damaged/);
  for (const key of ['before', 'hit-by-damage', 'after']) {
    await until(
      async () => (await getKeyValue(first, key, metadata)).status === 200,
      `it has ${key} again`,
    );
  }
});
