import { existsSync } from 'node:fs';
import { realpath } from 'node:fs/promises';
import { join, sep } from 'node:path';
import type { Readable } from 'node:stream';
import type { SendOptions, SendResult } from '@fastify/send';
import { preferredEncoding } from '../../foundation/std/index.ts';
import { type PrecompressedEncoding, precompressedExtensions } from './encoding.ts';
import { contentSecurityPolicy } from './policy.ts';

export interface FileRequest {
  readonly method: string;
  /** The percent-encoded path below the folder, with the query if there is one. */
  readonly target: string;
  header(name: string): string | undefined;
  /** The page's Content-Security-Policy, if it is not the default one. */
  readonly policy?: string | undefined;
}

export interface FileResponse {
  readonly status: number;
  /** Names are in lower case. */
  readonly headers: Readonly<Record<string, string>>;
  /** The response body. The caller must read or destroy the stream. */
  readonly body?: Readable | undefined;
}

const defaultPolicy = contentSecurityPolicy();

/**
 * The referrer policy is `same-origin`: with `no-referrer`, a browser would hide the origin of the page's own
 * forms, which would then be refused.
 */
const protection = { 'referrer-policy': 'same-origin', 'x-content-type-options': 'nosniff' };

const conditions = [
  'range',
  'if-range',
  'if-match',
  'if-none-match',
  'if-modified-since',
  'if-unmodified-since',
];

/** Whether `folder` contains a built web app, which is recognized by its `index.html`. */
export const hasIndexPage = (folder: string): boolean => existsSync(join(folder, 'index.html'));

/**
 * Serves a built page from disk. Returns undefined if there is no such file. On top of what `@fastify/send`
 * does, a browser's navigation or a path without an extension falls back to `index.html`, `x.js.br` and
 * `x.js.gz` stand in for `x.js`, and no symbolic link leads out of the folder.
 */
export async function serveFile(folder: string, request: FileRequest): Promise<FileResponse | undefined> {
  const [, path = '', query = ''] = /^([^?]*)(.*)$/s.exec(request.target) ?? [];
  const dotfiles = /^\/\.well-known\/(?!.*(?:\.|%2e){2})/i.test(path) ? 'allow' : 'ignore';
  const find = (candidate: string) => send('HEAD', {}, candidate, { root: folder, dotfiles });
  let found = await find(path);
  if (found.type === 'directory' && (await find(`${path}/`)).type === 'file') {
    // The redirect is relative, because the prefix under which the page is served is not known here.
    const location = `.${path.slice(path.lastIndexOf('/'))}/${query}`;
    return { status: 301, headers: { location, 'content-length': '0' } };
  }
  if (found.statusCode === 500 && found.type === 'error') throw found.metadata.error;
  if (found.statusCode === 400) return { status: 400, headers: { 'content-length': '0' } };
  // A page routes its own addresses, such as `/chats/7`.
  // One with a dot, such as `/users/ann@example.org`, differs from a missing file by its Accept header.
  const isNavigation =
    /\btext\/html\b/i.test(request.header('accept') ?? '') && !/^\/assets\/|\/(\.|%2e)/i.test(path);
  const isAddress = found.type !== 'file' && (isNavigation || !/\.[^/]*$/.test(path));
  if (isAddress) found = await find('/');
  if (found.type !== 'file') return undefined;
  const type = found.headers['Content-Type'] ?? 'application/octet-stream';
  // Bundlers put a hash of the content into the names in `assets`.
  const isImmutable = !isAddress && path.startsWith('/assets/');
  return respond(folder, found.metadata.path, request, {
    'content-type': type.replace('application/javascript', 'text/javascript'),
    'cache-control': isImmutable ? 'public, max-age=31536000, immutable' : 'no-cache',
  });
}

async function respond(
  folder: string,
  file: string,
  { method, header, policy = defaultPolicy }: FileRequest,
  { 'content-type': type, ...caching }: Readonly<Record<'content-type' | 'cache-control', string>>,
): Promise<FileResponse | undefined> {
  const root = join(await realpath(folder), sep);
  const isInside = async (end: string) => (await realpath(file + end).catch(() => '')).startsWith(root);
  const [isThere, br, gzip] = await Promise.all(
    ['', precompressedExtensions.br, precompressedExtensions.gzip].map(isInside),
  );
  if (!isThere) return undefined;
  const available = (['br', 'gzip'] as PrecompressedEncoding[]).filter((each) => ({ br, gzip })[each]);
  const encoding = preferredEncoding(header('accept-encoding'), available);
  const given = conditions.map((name) => [name, header(name)]).filter(([, value]) => value !== undefined);
  const chosen = encodeURIComponent(
    file + (encoding === undefined ? '' : precompressedExtensions[encoding]),
  );
  const options = { dotfiles: 'allow', cacheControl: false, contentType: false } as const;
  const { statusCode: status, ...sent } = await send(method, Object.fromEntries(given), chosen, options);
  const headers = Object.fromEntries(
    Object.entries(sent.headers).map(([name, value]) => [name.toLowerCase(), String(value)]),
  );
  const body = method === 'HEAD' || status === 304 ? undefined : sent.stream;
  if (status >= 400) return { status, headers, body };
  Object.assign(headers, caching, available.length > 0 && { vary: 'accept-encoding' });
  // The policy is also sent with a 304, because a browser otherwise keeps the one that it has cached.
  headers['content-security-policy'] = policy;
  if (status === 304) return { status, headers };
  Object.assign(
    headers,
    protection,
    { 'content-type': type },
    encoding && { 'content-encoding': encoding },
  );
  return { status, headers, body };
}

async function send(
  method: string,
  headers: object,
  path: string,
  options: SendOptions,
): Promise<SendResult> {
  const { default: library } = await import('@fastify/send');
  return library({ method, headers } as never, path, options);
}
