import { type ChildProcess, spawn } from 'node:child_process';
import { generateKeyPairSync, randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { vi } from 'vitest';
import { freePort } from '../../../application/service/testing/index.ts';
import { runProgram } from './podman.ts';

/** A Kubernetes API server, controller manager and scheduler on loopback. There is no kubelet. */
export class KubernetesControlPlane {
  readonly folder = mkdtempSync(join(tmpdir(), 'holdfast-kubernetes-'));
  readonly #config = `--kubeconfig=${this.folder}/config`;
  readonly #children: ChildProcess[] = [];

  async start(): Promise<void> {
    const store = await freePort();
    const peer = await freePort();
    const port = await freePort();
    const token = randomUUID();
    const { privateKey } = generateKeyPairSync('rsa', { modulusLength: 2048 });
    const cluster = { server: `https://127.0.0.1:${port}`, 'certificate-authority': 'certs/apiserver.crt' };
    const files = {
      'tokens.csv': `${token},admin,admin,system:masters\n`,
      'accounts.key': privateKey.export({ type: 'pkcs1', format: 'pem' }),
      config: JSON.stringify({
        ...{ apiVersion: 'v1', kind: 'Config', 'current-context': 'test' },
        clusters: [{ name: 'test', cluster }],
        users: [{ name: 'admin', user: { token } }],
        contexts: [{ name: 'test', context: { cluster: 'test', user: 'admin' } }],
      }),
    };
    for (const [name, text] of Object.entries(files)) writeFileSync(join(this.folder, name), text);
    const etcd = `http://127.0.0.1:${store}`;
    this.#spawn(`etcd --listen-client-urls=${etcd} --advertise-client-urls=${etcd} --unsafe-no-fsync
      --listen-peer-urls=http://127.0.0.1:${peer}`);
    this.#spawn(`kube-apiserver --etcd-servers=${etcd} --bind-address=127.0.0.1 --secure-port=${port}
      --advertise-address=127.0.0.1 --endpoint-reconciler-type=none --cert-dir=certs
      --token-auth-file=tokens.csv --authorization-mode=RBAC --service-cluster-ip-range=10.96.0.0/16
      --service-account-key-file=accounts.key --service-account-signing-key-file=accounts.key
      --service-account-issuer=test --disable-admission-plugins=TaintNodesByCondition`);
    await vi.waitFor(() => this.kubectl(['get', '--raw=/readyz']), { timeout: 60_000, interval: 500 });
    const common = `${this.#config} --leader-elect=false --secure-port=0`;
    this.#spawn(`kube-controller-manager ${common} --controllers=*,-node-lifecycle-controller`);
    this.#spawn(`kube-scheduler ${common}`);
  }

  async kubectl(args: readonly string[], input?: object): Promise<string> {
    const all = [this.#config, `--cache-dir=${this.folder}/cache`, ...args];
    return String(await runProgram('kubectl', all, { input: JSON.stringify(input) ?? '' }));
  }

  async stop(): Promise<void> {
    const running = this.#children.filter(({ exitCode }) => exitCode === null);
    await Promise.all(running.map((child) => child.kill('SIGKILL') && once(child, 'exit')));
    rmSync(this.folder, { recursive: true, force: true });
  }

  #spawn(command: string): void {
    const [program = '', ...args] = command.split(/\s+/);
    this.#children.push(spawn(program, args, { cwd: this.folder, stdio: 'ignore' }));
  }
}
