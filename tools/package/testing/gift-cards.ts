import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

const root = join(import.meta.dirname, '../../..');
const guide = readFileSync(join(root, 'docs/guides/existing-application.md'), 'utf8');
const blocks = (language) =>
  [...guide.matchAll(new RegExp(`\`{3}${language}\n(.*?)\`{3}`, 'gs'))].map(([, text]) => text);

export const giftCardGuideCliArguments = blocks('sh')[1].trim().split(' ').slice(2);
export const giftCardGuideExpectedReport = blocks('text')[0];
export const recordedApiKey = 'recorded-key-0123456789';

/**
 * Writes the application of the guide "Find bugs in an existing application". Returns a function that fixes
 * the application's bug.
 */
export function writeGiftCardSampleApp(folder, origin = 'http://cards.invalid') {
  const [server, correction] = blocks('js');
  const json = (value) => ({ mimeType: 'application/json', text: JSON.stringify(value) });
  const entry = (path, body, reply) => ({
    request: {
      method: 'POST',
      url: origin + path,
      headers: [{ name: 'X-Api-Key', value: recordedApiKey }],
      postData: json(body),
    },
    response: { status: 200, content: json(reply) },
  });
  const entries = [entry('/cards', {}, { id: 57 }), entry('/cards/57/payments', { cents: 3_000 })];

  const schema = {
    required: ['cents'],
    properties: { cents: { type: 'integer', minimum: 1, example: 3_000 } },
  };
  const paths = {
    '/cards': { post: {} },
    '/cards/{id}/payments': { post: { requestBody: { content: { 'application/json': { schema } } } } },
  };
  const files = {
    'package.json': '{}',
    'server.js': server,
    'schema.sql': blocks('sql')[0],
    'checkout.har': JSON.stringify({ log: { entries } }),
    'openapi.json': JSON.stringify({ openapi: '3.1.0', servers: [{ url: origin }], paths }),
  };

  mkdirSync(join(folder, 'node_modules'), { recursive: true });
  for (const name of ['express', 'pg'])
    symlinkSync(join(root, 'node_modules', name), join(folder, 'node_modules', name));
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  return () =>
    writeFileSync(
      join(folder, 'server.js'),
      server.replace(/.*SELECT.*\n.*\n/, () => correction),
    );
}
