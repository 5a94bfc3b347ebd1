import { createWriteStream } from 'node:fs';
import { rm } from 'node:fs/promises';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { pipeline } from 'node:stream/promises';
import { Busboy, type BusboyHeaders } from '@fastify/busboy';
import fastify from 'fastify';

// The routes of holdfast.ts on bare Fastify. A form is not validated, and its file is written to disk.
const bytes = Buffer.alloc(50_000_000, 'holdfast');
const spoolFile = path.join(tmpdir(), `holdfast-bench-form-${process.pid}`);
const app = fastify();

app.get('/cpu', async () => process.cpuUsage());
app.get<{ Querystring: { size: string } }>('/download', async ({ query }) =>
  bytes.subarray(0, +query.size),
);

app.addContentTypeParser('multipart/form-data', async () => undefined);
app.post('/form', async ({ raw, headers }) => {
  const fields = new Map<string, string>();
  let written: Promise<void> | undefined;
  const parser = new Busboy({ headers: headers as BusboyHeaders });
  parser.on('field', (name, text) => fields.set(name, text));
  parser.on('file', (_, part) => {
    written = pipeline(part, createWriteStream(spoolFile));
  });
  await pipeline(raw, parser);
  await written;
  await rm(spoolFile);
  return fields.size;
});

await app.listen({ port: 0, host: '127.0.0.1' });
console.log(`ready ${(app.server.address() as AddressInfo).port}`);
