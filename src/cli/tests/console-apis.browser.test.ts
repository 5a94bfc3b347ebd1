import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { barriersOf, openBrowser } from '../../application/service/testing/browser/index.ts';
import { TestFolder, testWaitTimeoutMs } from '../testing/harness.ts';

const notes = `
  import { defineApi, implement } from '${import.meta.resolve('holdfast')}';
  import { z } from '${import.meta.resolve('zod')}';
  const Note = z.object({
    id: z.int(), text: z.string().min(1), colour: z.enum(['red', 'blue']),
    tags: z.array(z.string()).optional(), isPinned: z.boolean().default(false),
  });
  const Notes = defineApi('notes', {
    put: { http: 'PUT /notes/:id', auth: 'required', input: Note, output: Note.extend({ by: z.string() }) },
    page: { http: 'GET /:name', input: z.object({ name: z.string() }), output: z.string() },
    count: { output: z.int() },
    follow: { http: 'GET /notes/all', stream: Note },
  });
  export default implement(Notes, {
    handlers: {
      put(note, { user, request, response }) {
        response.header('x-device', request.headers['x-device'] ?? 'none');
        return { ...note, by: user.id };
      },
      page: ({ name }) => name.repeat(100_000),
      count: () => 3,
      async *follow() {},
    },
    http: (app) => void app.get('/other', () => 'not in the contract'),
  });`;

const config = `export default {
  services: { notes: { module: './notes.ts' } },
  registry: { port: 0 }, gateway: false, console: { port: 0 }, collector: { port: 0 },
};`;

const folder = new TestFolder(config);
let address: URL;

beforeAll(async () => {
  folder.write('notes.ts', notes);
  address = new URL(/See it all: (\S+)/.exec((await folder.up()).out)?.[1] ?? '');
});

afterAll(() => folder.close());

it('sends a request from a form, shows the response, and links to its trace', async () => {
  const browser = await openBrowser();
  onTestFinished(() => browser.close());
  const page = await browser.newPage();
  page.setDefaultTimeout(testWaitTimeoutMs);
  await page.goto(address.href);
  await page.getByRole('link', { name: 'APIs' }).click();
  await page.getByText('Send a request to notes').click();
  const send = async (expected: RegExp) => {
    await page.getByRole('button', { name: 'Send' }).click();
    await expect.poll(() => page.locator('.sending [role=status]').innerText()).toMatch(expected);
  };
  await page.getByLabel('id integer').fill('7');
  await send(/^401 from notes-1/);
  await page.getByLabel('User id').fill('ada');
  await send(/^400 .*"field": "text"/s);
  await page.getByLabel('text string').fill('buy tea');
  await page.getByLabel('colour').selectOption('blue');
  await page.getByLabel('tags').fill('[shop]');
  await send(/^tags is not valid JSON/);
  await page.getByLabel('tags').fill('["shop"]');
  await page.getByLabel('Headers').fill('X-Device: phone');
  await send(/^200 .*x-device: phone.*"id": 7.*"buy tea".*"blue".*"shop".*"isPinned": false.*"ada"/s);
  expect(await barriersOf(page, 'light')).toEqual([]);

  await page.getByRole('link', { name: 'View trace' }).click();
  await page.getByRole('heading', { name: 'PUT /notes/:id' }).waitFor();
});

async function post(operation: string, body: object, { origin, search }: Partial<URL> = address) {
  const response = await fetch(`${address.origin}/api/contracts/${operation}${search}`, {
    method: 'POST',
    headers: { origin },
    body: JSON.stringify(body),
  });
  return response.ok ? response.json() : response.status;
}

it('reaches only the operations of a contract, and bounds the response', async () => {
  expect(await post('notes/count', {})).toMatchObject({ status: 200, body: '3', isCut: false });
  expect(await post('notes/page', { input: { name: 'abc' } })).toMatchObject({ status: 200, isCut: true });
  for (const operation of ['nothing/count', 'notes/other', 'notes/follow', 'notes/constructor']) {
    expect(await post(operation, {}), operation).toBe(404);
  }
  for (const name of ['..', '', 'metrics']) expect(await post('notes/page', { input: { name } })).toBe(400);
  expect(await post('notes/page', { input: { name: 'other' } })).toMatchObject({ status: 400 });
  for (const name of ['X-Holdfast-User', 'host', 'a b']) {
    expect(await post('notes/count', { headers: { [name]: 'x' } }), name).toBe(400);
  }
});

it("needs the console's token and origin, and is logged without its input", async () => {
  expect(await post('notes/count', {}, { origin: address.origin, search: '' })).toBe(401);
  expect(await post('notes/count', {}, { origin: 'http://localhost:1', search: address.search })).toBe(403);
  await post('notes/put', { input: { id: 1, text: 'private', colour: 'red' }, user: 'ada' });
  const log = readFileSync(join(folder.data, 'data/console/actions.log'), 'utf8');
  expect(log).toContain('"action":"request notes.put","outcome":"accepted"');
  expect(log).not.toContain('private');
});
