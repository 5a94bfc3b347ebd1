import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePort } from 'holdfast/service/testing';
import { Agent, fetch } from 'undici';
import { onTestFinished, vi } from 'vitest';
import { startCalendarServer } from '../calendar-server.ts';
import { startMailServer } from '../mail-server.ts';
import { visitorAt } from '../managed-shop.ts';
import { printedLinkIn, ServedShop } from '../served-shop.ts';
import { transferAt } from '../transfer/steps.ts';

const guide = new URL('../../../../docs/guides/barbershop-owner.md', import.meta.url);

/** Runs nginx with the guide's configuration, in which only the ports and the certificate are replaced. */
export async function startNginx(folder, shopPort) {
  const port = await freePort();
  const site = /```nginx\n(.*?)```/s
    .exec(readFileSync(guide, 'utf8'))[1]
    .replace('listen 80', `listen 127.0.0.1:${await freePort()}`)
    .replace('listen 443', `listen 127.0.0.1:${port}`)
    .replace('listen [::]:80', `listen [::1]:${await freePort()}`)
    .replace('listen [::]:443', `listen [::1]:${port}`)
    .replace(':8000;', `:${shopPort};`)
    .replaceAll('/etc/letsencrypt/live/book.example.com', folder);
  const paths = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map(
    (name) => `${name}_temp_path ${folder};`,
  );
  const main = 'daemon off; master_process off; pid nginx.pid; events { worker_connections 1024; }';
  writeFileSync(join(folder, 'nginx.conf'), `${main} http { access_log off; ${paths.join(' ')} ${site} }`);

  const certificate = `req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -subj /CN=shop
    -addext subjectAltName=IP:127.0.0.1 -keyout privkey.pem -out fullchain.pem`;
  execFileSync('openssl', certificate.split(/\s+/), { cwd: folder, stdio: 'pipe' });

  const env = { PATH: `${process.env.PATH}:/usr/sbin` };
  const nginx = spawn('nginx', ['-p', folder, '-c', 'nginx.conf', '-e', 'stderr'], {
    env,
    stdio: 'inherit',
  });
  await once(nginx, 'spawn');
  onTestFinished(() => nginx.kill() && once(nginx, 'exit'));
  await vi.waitUntil(() => existsSync(join(folder, 'nginx.pid')), 60_000);
  return { url: `https://127.0.0.1:${port}`, ca: readFileSync(join(folder, 'fullchain.pem')) };
}

/** A browser with a network address of its own. Once the clock has moved, its cookie gets its tokens. */
function browserAt({ url, ca }, localAddress, nowMs) {
  const dispatcher = new Agent({ connect: { ca, localAddress }, localAddress });
  onTestFinished(() => dispatcher.destroy());
  async function send(target, init) {
    // The package's fetch does not know Node's own FormData, so the body is encoded first.
    const request = new Request(target, init);
    const body = request.body && (await request.bytes());
    return fetch(target, { ...init, headers: [...request.headers], body, dispatcher });
  }
  const post = (path, headers) =>
    send(`${url}/authen/authen${path}`, { method: 'POST', headers: { origin: url, ...headers } });
  const session = {};

  async function headers() {
    // Every visitor claims the same address, which the proxy must not pass on.
    const claimed = { 'x-forwarded-for': '192.0.2.1' };
    if (session.cookie === undefined) return claimed;
    if (session.atMs !== nowMs()) {
      const { token } = await (await post('/device/token', { cookie: session.cookie })).json();
      Object.assign(session, { token, atMs: nowMs() });
    }
    return { ...claimed, authorization: `Bearer ${session.token}` };
  }

  return {
    ...visitorAt(url, headers, send),
    headers,
    transfer: transferAt(url, headers, send),
    async staySignedIn({ user_id: id, token }) {
      const response = await post('/device', { authorization: `Bearer ${token}` });
      session.cookie = response.headers.get('set-cookie').split(';')[0];
      Object.assign(session, { token, atMs: nowMs() });
      return Object.assign(this, { id });
    },
  };
}

/** `holdfast serve barbershop` with its default limits, a proxy, a mail server, and a clock to set. */
export async function startSite(variables, startMs) {
  const folder = mkdtempSync(join(tmpdir(), 'holdfast-month-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const mail = await startMailServer();
  onTestFinished(mail.close);
  const calendars = await startCalendarServer();
  onTestFinished(calendars.close);
  const shop = new ServedShop();
  onTestFinished(() => shop[Symbol.asyncDispose]());
  const port = await freePort();
  const proxy = await startNginx(folder, port);

  const clockFile = join(folder, 'clock');
  const env = {
    ...variables,
    PORT: `${port}`,
    PUBLIC_URL: proxy.url,
    HOLDFAST_TRUSTED_PEERS: '127.0.0.1',
    SMTP_URL: mail.url,
    SMS_ADDRESS: '{number}@sms.example',
    CALENDAR_HOSTS: '127.0.0.1',
    CLOCK_FILE: clockFile,
    NODE_OPTIONS: `--import=${import.meta.resolve('./clock.ts')}`,
  };
  writeFileSync(clockFile, `${startMs - Date.now()}`);
  let served = await shop.serve(env);
  let nowMs = startMs;
  let count = 0;

  return {
    shop,
    mail,
    calendars,
    proxy,
    folder,
    setupLink: { url: printedLinkIn(served.lines) },
    newBrowser: () => browserAt(proxy, `127.1.${++count >> 7}.${1 + (count % 128)}`, () => nowMs),
    async setClock(atMs) {
      const offsetMs = atMs - Date.now();
      nowMs = atMs;
      writeFileSync(clockFile, `${offsetMs}`);
      await served.line(new RegExp(`clock shifted by ${offsetMs}`));
    },
    stop: (signal) => served.stop(signal),
    async restart(signal) {
      await served.stop(signal);
      served = await shop.serve(env);
    },
  };
}
