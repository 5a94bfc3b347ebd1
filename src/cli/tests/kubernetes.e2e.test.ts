// Real processes, started with the variables of the rendered manifests.

import { readdirSync, readFileSync } from 'node:fs';
import http from 'node:http';
import https from 'node:https';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { freePort } from '../../application/service/testing/index.ts';
import { TestFolder } from '../testing/harness.ts';

function project(rest = '') {
  const folder = new TestFolder(`export default {
    services: { orders: { module: './orders.ts', env: { DATABASE_URL: '{postgres}' } } },
    routes: [{ prefix: '/orders', service: 'orders', rateLimit: { perS: 0.01, burst: 1 } }],
    ${rest}
  };`);
  folder.write('orders.ts', "export default { name: 'orders' };");
  onTestFinished(() => folder.close());
  return folder;
}

/** Returns the objects by kind and name. */
async function render(folder, flags) {
  const { code, err } = await folder.run('render', 'kubernetes', '--name=shop', ...flags.split(' '));
  expect(code, err).toBe(0);
  const place = join(folder.path, 'kubernetes');
  const texts = readdirSync(place).map((name) => readFileSync(join(place, name), 'utf8'));
  const all = texts.flatMap((text) => parseAllDocuments(text).map((each) => each.toJS()));
  return Object.fromEntries(all.map((each) => [`${each.kind} ${each.metadata?.name}`, each.spec]));
}

/** Runs a workload's container alone on loopback, and returns its port. */
async function start(folder, { template }, secret, own = {}) {
  const [{ args, env }] = template.spec.containers;
  const values = env.map(({ name, value, valueFrom }) => [
    name,
    value ?? secret[valueFrom.secretKeyRef?.key],
  ]);
  const port = await freePort();
  const alone = {
    HOLDFAST_REGISTRY: 'none',
    HOLDFAST_COLLECTOR: undefined,
    DATA_DIR: join(folder.path, args[2]),
  };
  const variables = { ...Object.fromEntries(values), ...alone, HOST: '127.0.0.1', PORT: `${port}`, ...own };
  await folder.start(args.slice(1), { ...variables, HOLDFAST_DRAIN_DELAY_MS: '0' }).sees(/listening/);
  return port;
}

const statusOf = (client, options) =>
  new Promise((resolve, reject) => {
    const done = (response) => resolve(response.resume().statusCode);
    client.get({ host: '127.0.0.1', agent: false, ...options }, done).on('error', reject);
  });

it.each([
  ['--ingress=nginx --proxies=ingress-nginx', [false, false, true]],
  ['--route=infra/public --proxies=127.0.0.0/24', [false, false, true]],
  ['--route=infra/public --proxies=192.0.2.0/24', [false, true, true]],
])('with %s, only the proxies can give each client its own rate limit', async (flags, expected) => {
  const folder = project();
  const port = await start(folder, (await render(folder, flags))['Deployment gateway'], {
    'cluster-key': 'k',
  });
  const limited = [];
  // The third request comes from the first client again, with a spoofed address in X-Forwarded-For.
  for (const client of ['203.0.113.1', '203.0.113.2', 'unknown, 203.0.113.3, 203.0.113.1']) {
    const headers = { 'x-forwarded-for': client };
    limited.push((await statusOf(http, { port, path: '/orders', headers })) === 429);
  }
  expect(limited).toEqual(expected);
});

it("serves the PodMonitor's request with the metrics token, under service identity", async () => {
  const folder = project('serviceIdentity: true');
  expect((await folder.run('render', 'kubernetes')).err).toContain('needs mutual TLS: add --tls');
  const objects = await render(folder, '--tls=tls --issuer=ca --prometheus=monitoring');
  const { selector, podMetricsEndpoints } = objects['PodMonitor shop'];
  const [{ path, authorization, tlsConfig }] = podMetricsEndpoints;
  const secret = { 'cluster-key': 'the-cluster-key', 'metrics-token': 'the-token-of-the-scraper' };
  expect(selector.matchExpressions[0].values).toHaveLength(5);
  await folder.run('certs', 'orders', 'gateway', 'registry', 'collector', 'operator');
  for (const name of selector.matchExpressions[0].values) {
    const workload = objects[`Deployment ${name}`] ?? objects[`StatefulSet ${name}`];
    const { secretName } = workload.template.spec.volumes.find((each) => each.name === 'tls').secret;
    const identity = name === 'console' ? 'operator' : name;
    const { dnsNames } = objects[`Certificate ${secretName}`];
    expect(dnsNames).toEqual(['cluster.holdfast.internal', `${identity}.service.holdfast.internal`]);
    const file = (each) => join(folder.data, 'tls', identity, each);
    const port = await start(folder, workload, secret, {
      HOLDFAST_TLS_CERT: file('tls.crt'),
      HOLDFAST_TLS_KEY: file('tls.key'),
      HOLDFAST_TLS_CA: file('ca.crt'),
      ...(name === 'console' && { HOLDFAST_REGISTRY: `http://127.0.0.1:${await freePort()}` }),
    });
    const tls = { ca: readFileSync(file(tlsConfig.ca.secret.key)), servername: tlsConfig.serverName };
    const scrape = (key) =>
      statusOf(https, { port, path, ...tls, headers: { authorization: `Bearer ${secret[key]}` } });
    expect([await scrape(authorization.credentials.key), await scrape('cluster-key')], name).toEqual([
      200, 403,
    ]);
  }
});

it('gives the targets the job label that the supplied alerts select', async () => {
  const objects = await render(project(), '--prometheus=watch');
  const [{ relabelings }] = objects['PodMonitor shop'].podMetricsEndpoints;
  const job = relabelings.find(({ targetLabel }) => targetLabel === 'job').replacement;
  const rules = readFileSync(new URL('../../../docs/guides/prometheus/rules.yml', import.meta.url), 'utf8');
  expect(new Set(rules.match(/job="\w+"/g))).toEqual(new Set([`job="${job}"`]));
  expect(rules).not.toMatch(/ by \((?!namespace, )/);
});

it('lets only the proxies and the scraper in, and refuses an ingress without its proxies', async () => {
  const folder = project();
  const objects = await render(
    folder,
    '--ingress=nginx --host=shop.test --proxies=edge --prometheus=watch',
  );
  const namespacesOf = (policy) =>
    objects[`NetworkPolicy ${policy}`].ingress[0].from.map((each) => each.namespaceSelector.matchLabels);
  expect([...namespacesOf('gateway'), ...namespacesOf('prometheus')].flatMap(Object.values)).toEqual([
    'edge',
    'watch',
  ]);
  const [{ host, http: routed }] = objects['Ingress gateway'].rules;
  expect([host, routed.paths[0].backend.service.port.number]).toEqual([
    'shop.test',
    objects['Service gateway'].ports[0].port,
  ]);
  for (const [flags, sentence] of [
    [['--ingress=nginx'], 'Add --proxies'],
    [['--ingress=nginx', '--proxies=10.0.0.0/33'], 'is not a CIDR'],
  ]) {
    const refused = await folder.run('render', 'kubernetes', ...flags);
    expect(refused).toMatchObject({ code: 2, err: expect.stringContaining(sentence) });
  }
});

it('does not replace files that have TLS with files that have none', async () => {
  const folder = await project('');
  await render(folder, '--tls shop-tls');
  const read = () => readFileSync(join(folder.path, 'kubernetes', 'service-orders.yaml'), 'utf8');
  const before = read();

  const { code, err } = await folder.run('render', 'kubernetes', '--name=shop');

  expect([code, err, read()]).toEqual([1, expect.stringContaining('Pass --tls as before'), before]);
  expect(before).toContain('HOLDFAST_PRODUCTION');
});
