import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { ServiceProcess } from 'holdfast/service/testing';
import { cpuUsOf, type MeasuredProcess, memoryMibOf, startMeasuredProcess } from '../../measure/child.ts';
import { freePorts } from '../../measure/ports.ts';
import { startMeasuredProgram, startNginxWithConfig } from '../../measure/programs.ts';

/** Each function starts a proxy with one worker, in front of an upstream such as `127.0.0.1:20000`. */
export const proxyStartersByName: Readonly<Record<string, (upstream: string) => Promise<MeasuredProcess>>> =
  {
    nginx: startNginxProxy,
    HAProxy: startHaproxy,
    holdfast: (upstream) => startGateway(upstream, unprotectedGatewayConfig),
    'holdfast, protected': (upstream) => startGateway(upstream, protectedGatewayConfig),
    '@fastify/http-proxy': (upstream) => startNodeProxy('fastify', upstream),
    'http-proxy-3': (upstream) => startNodeProxy('http-proxy-3', upstream),
  };

/** One route, with no authentication or limits. */
export const unprotectedGatewayConfig = {
  routes: [{ prefix: '/up', service: 'up', rateLimit: false }],
  services: { up: { inFlightMax: 1_024 } },
};

/** Token authentication, a rate limit per user and a concurrency limit for the service. */
export const protectedGatewayConfig = {
  routes: [{ prefix: '/up', service: 'up', auth: 'required' }],
  defaults: { rateLimit: { perS: 1_000_000, burst: 1_000_000, by: 'user' } },
  services: { up: { inFlightMax: 1_024 } },
  auth: { service: 'up' },
};

/** Starts the gateway as in production, with logging on, from the checkout at `root` or from this one. */
export async function startGateway(
  upstream: string,
  config: object,
  more: Readonly<Record<string, string>> = {},
  root = '',
): Promise<MeasuredProcess> {
  const env = {
    ...more,
    UPSTREAM: `http://${upstream}`,
    HOLDFAST_ROUTES: JSON.stringify(config),
    HOLDFAST_FAULTS: 'off',
  };
  const main = path.join(root, 'src/servers/gateway/testing/main.ts');
  const gateway = await new ServiceProcess(main, { env }).start();
  const pid = gateway.pid as number;
  return {
    pid,
    port: gateway.port,
    cpuUs: () => cpuUsOf(pid),
    memoryMib: () => memoryMibOf(pid),
    async stop() {
      await gateway.kill();
    },
  };
}

function startNodeProxy(name: string, upstream: string): Promise<MeasuredProcess> {
  return startMeasuredProcess(path.join(import.meta.dirname, `${name}.ts`), [`http://${upstream}`]);
}

/** With `tls` it terminates TLS with these files. */
export async function startNginxProxy(
  upstream: string,
  tls?: { cert: string; key: string },
): Promise<MeasuredProcess> {
  const [port = 0] = await freePorts(1);
  return startNginxWithConfig(
    port,
    `${tls ? `ssl_certificate ${tls.cert}; ssl_certificate_key ${tls.key}; ssl_protocols TLSv1.3;` : ''}
    location / {
      proxy_pass http://up; proxy_http_version 1.1; proxy_set_header Connection "";
      proxy_buffers 16 16k;
    }`,
    `upstream up { server ${upstream}; keepalive 512; keepalive_requests 1000000000; }`,
    tls ? 'ssl' : '',
  );
}

async function startHaproxy(upstream: string): Promise<MeasuredProcess> {
  const [port = 0] = await freePorts(1);
  const folder = mkdtempSync(path.join(tmpdir(), 'holdfast-bench-haproxy-'));
  const config = path.join(folder, 'haproxy.cfg');
  writeFileSync(
    config,
    `global
  nbthread 1
  maxconn 4096
defaults
  mode http
  http-reuse always
  timeout connect 5s
  timeout client 60s
  timeout server 60s
frontend front
  bind 127.0.0.1:${port}
  default_backend up
backend up
  server up ${upstream}
`,
  );
  return startMeasuredProgram(port, 'haproxy', ['-db', '-f', config], folder);
}
