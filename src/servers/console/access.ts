import { createHash, timingSafeEqual } from 'node:crypto';
import { parseCookie } from 'cookie';
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import { isAlwaysAnswered, isLoopback } from '../../application/service/index.ts';
import { HoldfastError } from '../../foundation/std/index.ts';

export interface ConsoleAccessOptions {
  token(): string;
  /** The listen address, which is accepted as Host in addition to the loopback names. */
  readonly host: string;
  /**
   * The console's port. Cookies are not scoped by port, so each console on a host needs its own cookie name.
   */
  readonly port: number | undefined;
}

/** The icon needs no token, because the page that asks for the token shows it too. */
const iconPaths = ['/icon.svg', '/favicon.ico'];

/** The options of a route that also responds without the token. */
export const withoutToken = { config: { needsNoToken: true } };

/**
 * Requires the token: once in the URL, then in an HttpOnly cookie. This applies on loopback too, since any
 * page in a browser can send requests there. For the same reason it checks Host, against DNS rebinding, and
 * Origin, because cookies treat pages on other ports as the same site. Returns a test for the token.
 */
export function requireConsoleToken(
  app: FastifyInstance,
  { token, host, port }: ConsoleAccessOptions,
): (request: FastifyRequest) => boolean {
  const cookie = `holdfast-console-${port ?? 0}`;
  const isToken = (given: unknown): boolean =>
    typeof given === 'string' && timingSafeEqual(digest(given), digest(token()));
  const isInCookie = ({ headers }: FastifyRequest): boolean =>
    isToken(parseCookie(headers.cookie ?? '')[cookie]);
  const isInQuery = ({ query }: FastifyRequest): boolean =>
    isToken((query as { readonly token?: unknown }).token);

  app.addHook('onRequest', async (request, reply) => {
    if (isAlwaysAnswered(request.url)) return;
    checkSource(request, host);
    if (iconPaths.includes(request.url) || isInCookie(request)) return;

    const isOpenRoute = 'needsNoToken' in request.routeOptions.config;
    if (!isInQuery(request)) return isOpenRoute ? undefined : refuse(request, reply);
    reply.header('set-cookie', `${cookie}=${token()}; Path=/; HttpOnly; SameSite=Strict`);
  });

  return (request) => isInCookie(request) || isInQuery(request);
}

function checkSource({ headers, method }: FastifyRequest, host: string): void {
  const called = headers.host ?? '';
  const name = URL.canParse(`http://${called}`) ? new URL(`http://${called}`).hostname : '';
  const plain = name.replace(/^\[(.*)\]$/, '$1');
  if (!isLoopback(plain) && plain !== host) {
    throw new HoldfastError(
      'permission_denied',
      'The console responds at localhost only, by no other name.',
    );
  }
  const isRead = method === 'GET' || method === 'HEAD';
  if (headers.origin === `http://${called}` || (isRead && headers.origin === undefined)) return;
  throw new HoldfastError('permission_denied', 'Only the page of the console itself may request this.');
}

const tokenNeededText =
  'This console needs its address with the token in it. holdfast up prints it below its table, ' +
  'as "See it all", and so does the command holdfast console.';

function refuse({ headers }: FastifyRequest, reply: FastifyReply): FastifyReply {
  if (!headers.accept?.includes('text/html')) throw new HoldfastError('unauthenticated', tokenNeededText);
  return reply
    .code(401)
    .type('text/html; charset=utf-8')
    .header('content-security-policy', "default-src 'none'; img-src 'self'; style-src 'unsafe-inline'")
    .send(tokenNeededPage);
}

const tokenNeededPage = `<!doctype html>
<html lang="en">
<meta charset="utf-8"><meta name="viewport" content="width=device-width">
<title>Holdfast console: token needed</title>
<link rel="icon" href="/icon.svg">
<style>
  :root { color-scheme: light dark; font: 1rem/1.5 system-ui, sans-serif; }
  html { color: #11212b; background: #e3edf2; }
  @media (prefers-color-scheme: dark) { html { color: #e0eaef; background: #0b141a; } }
  body { max-width: 34rem; margin: 20vh auto; padding: 0 1.5rem; }
  h1 { font-size: 1.25rem; }
  code { font: 0.9375rem ui-monospace, monospace; }
</style>
<h1>This console needs its token</h1>
<p>Open the address that <code>holdfast up</code> printed below its table, after “See it all”.
From any terminal, <code>npx holdfast console</code> prints it again. With pnpm, write <code>pnpm</code>
in place of <code>npx</code>.</p>
</html>
`;

/** Tokens are hashed before the constant-time comparison, which needs inputs of equal length. */
const digest = (text: string): Buffer => createHash('sha256').update(text).digest();
