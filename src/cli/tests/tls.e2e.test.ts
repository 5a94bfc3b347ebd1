import { X509Certificate } from 'node:crypto';
import { readFileSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { Agent, request } from 'undici';
import { expect, it, onTestFinished } from 'vitest';
import { fixtureConfigText, systemConfigText, TestFolder, twoServicesConfig } from '../testing/harness.ts';

function folderWith(config?: string) {
  const folder = new TestFolder(config);
  onTestFinished(() => folder.close());
  return { folder, read: (file: string) => readFileSync(join(folder.data, 'tls', file), 'utf8') };
}

it('certs issues a certificate, renews it with the same CA and hosts, and never replaces a CA', async () => {
  const { folder, read } = folderWith();
  expect((await folder.run('certs', 'a', '--hosts', 'a.test,10.1.2.3,fd00::1')).out).toContain('Issued');
  const [ca, first] = [read('ca.crt'), new X509Certificate(read('a/tls.crt'))];
  expect(first.verify(new X509Certificate(ca).publicKey)).toBe(true);
  expect([first.checkHost('a.test'), first.checkIP('fd00::1')]).toEqual(['a.test', 'fd00::1']);
  expect(statSync(join(folder.data, 'tls/a/tls.key')).mode & 0o777).toBe(0o600);
  expect((await folder.run('certs', 'a')).out).toContain('Renewed');
  const second = new X509Certificate(read('a/tls.crt'));
  expect([read('a/ca.crt'), second.subjectAltName]).toEqual([ca, first.subjectAltName]);
  expect(second.serialNumber).not.toBe(first.serialNumber);
  expect((await folder.run('certs', '../a')).code).toBe(2);
  rmSync(join(folder.data, 'tls/ca.key'));
  expect(await folder.run('certs')).toMatchObject({ code: 1, err: expect.stringContaining('ca.key') });
  expect(read('ca.crt')).toBe(ca);
});

it('a production topology refuses to expose the cluster key unless the network is trusted', async () => {
  // No machine has this documentation address (RFC 5737), so no port is opened.
  const { folder } = folderWith(
    fixtureConfigText(twoServicesConfig, "production: true, host: '192.0.2.1',"),
  );
  expect(await folder.run('up')).toMatchObject({ code: 1, err: expect.stringContaining('trustedNetwork') });
  const trusted = folder.start(['up'], { HOLDFAST_TRUSTED_NETWORK: 'true' });
  await trusted.sees(/On 192\.0\.2\.1: /);
});

it('up runs a topology with mutual TLS on another address, and the CLI and console reach it', async () => {
  const files = "cert: '.holdfast/tls/cluster/tls.crt', key: '.holdfast/tls/cluster/tls.key'";
  const rest = `collector: { port: 0 }, console: { port: 0 }, host: '127.0.0.2',
      tls: { ${files}, ca: '.holdfast/tls/cluster/ca.crt' },`;
  const config = systemConfigText('echo', rest).replace('gateway: {', `gateway: { tls: { ${files} },`);
  const { folder, read } = folderWith(config);
  await folder.run('certs', '--hosts', '127.0.0.2');
  const up = await folder.up();
  const rows = await folder.rows();
  const portOf = (name: string) => rows.find(({ instance }) => instance === name)?.port;
  const dispatcher = new Agent({ connect: { ca: read('ca.crt') } });
  onTestFinished(() => dispatcher.destroy());
  const url = `https://127.0.0.2:${portOf('gateway')}/echo-b/call-echo?msg=hello`;
  expect(await (await request(url, { dispatcher })).body.text()).toContain('hello');
  expect((await fetch(`http://127.0.0.2:${portOf('echo-a-1')}/echo?msg=x`)).status).toBe(403);

  expect(await folder.run('calls', 'explain', 'echo-a')).toMatchObject({
    code: 0,
    out: expect.stringContaining('echo-a-1'),
  });
  expect((await folder.run('eject', 'echo-a-1')).code).toBe(0);
  const token = /token=(\S+)/.exec(up.out)?.[1];
  const logs = async () =>
    (await fetch(`http://127.0.0.1:${portOf('console')}/api/telemetry/logs?token=${token}`)).text();
  await expect.poll(logs).toContain('echo-b');
});
