import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import type { ProjectConfigSource } from '../../../servers/serve/index.ts';
import { type Served, type ServeOptions, serve } from '../index.ts';

/** Embeds services until the test ends, on SQLite in a new folder unless the options say otherwise. */
export async function serveForTest(
  source: ProjectConfigSource,
  options: ServeOptions = {},
): Promise<Served> {
  const dataFolder = mkdtempSync(join(tmpdir(), 'holdfast-serve-'));
  onTestFinished(() => rmSync(dataFolder, { recursive: true, force: true }));

  const env = { LOG_LEVEL: 'silent', DATABASE_URL: undefined, ...options.env };
  const served = await serve(source, { dataFolder, ...options, env });
  onTestFinished(() => served.stop());
  return served;
}

/** Opens a port until the test ends, and returns its URL. */
export async function listening(listener: RequestListener, upgrade?: Served['upgrade']): Promise<string> {
  const server = createServer(listener).listen(0, '127.0.0.1');
  if (upgrade !== undefined) server.on('upgrade', upgrade);
  await once(server, 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}
