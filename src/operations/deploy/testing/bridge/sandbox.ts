import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { once } from 'node:events';
import fs from 'node:fs';
import { constants } from 'node:os';
import type { Readable } from 'node:stream';
import { shellQuote } from '../../../../foundation/std/index.ts';
import type { BindMount, FakeDockerImage } from './images.ts';
import { bridgeGatewayAddress } from './network.ts';

export interface ContainerSandboxSpec {
  readonly hostname: string;
  /** An empty folder to mount the root on. */
  readonly root: string;
  readonly mounts: readonly BindMount[];
  readonly tmpfs: readonly string[];
  readonly account: FakeDockerImage['account'];
  readonly uid: number;
  /** The capabilities that root keeps, or undefined for all. */
  readonly capabilities: readonly string[] | undefined;
  readonly env: readonly string[];
  readonly workingDir: string;
  readonly networkScript: string;
}

export type SandboxProcess = ChildProcessWithoutNullStreams;

/** Resolves to the exit code as Docker reports it, once all output is read. */
export async function exitCodeOf(child: SandboxProcess): Promise<number> {
  const [code, signal] = (await once(child, 'close')) as [number | null, NodeJS.Signals];
  return code ?? 128 + constants.signals[signal];
}

/** One run of a container: a command in its own namespaces, on a read-only root. */
export class ContainerSandbox {
  readonly #spec: ContainerSandboxSpec;
  /** The `nsenter` processes of the commands that `exec` has started and that still run. */
  readonly #execs = new Set<SandboxProcess>();
  readonly child: SandboxProcess;
  /** Resolves when the namespaces are set up, or have failed to be. */
  readonly started: Promise<unknown>;

  constructor(spec: ContainerSandboxSpec, command: readonly string[]) {
    this.#spec = spec;
    const outer = `ip link set lo up ${spec.networkScript}
      exec unshare --mount --pid --uts --ipc --fork --kill-child sh -ec "$0" - "$@"`;
    const args = [
      '--net',
      'sh',
      '-ec',
      outer,
      rootScript(spec),
      ...this.#asUser(['catatonit', '--', ...command]),
    ];
    // A separate session gives the container its own share of the CPU, as a cgroup would.
    this.child = spawn('unshare', args, {
      stdio: ['pipe', 'pipe', 'pipe', 'pipe'],
      detached: true,
    }) as SandboxProcess;
    this.started = once(this.child.stdio[3] as Readable, 'readable').then(() =>
      this.child.stdio[3]?.destroy(),
    );
  }

  exec(command: readonly string[], env: readonly string[] = []): SandboxProcess {
    const namespaces = ['--mount', '--net', '--pid', '--uts', '--ipc', '--root', '--wd'];
    const args = [`--target=${this.#first()}`, ...namespaces, ...this.#asUser(command, env)];
    const child = spawn('nsenter', args, { detached: true });
    this.#execs.add(child);
    return child.once('close', () => this.#execs.delete(child));
  }

  /** Signals the first process, or all of them, which stands in for the cgroup freezer. */
  signal(signal: string, to: 'first' | 'all'): void {
    const pids = to === 'all' ? this.#processes() : this.#first();
    // `unshare` itself is killed too, because it would report the SIGKILL of its child as exit code 1.
    if (signal === 'SIGKILL') this.child.kill(signal);
    for (const pid of pids) unlessGone(() => process.kill(pid, signal));
    // `nsenter` runs outside the container, and stops itself when its command is stopped.
    if (signal === 'SIGCONT') for (const child of this.#execs) child.kill(signal);
  }

  #first(): number[] {
    const { pid } = this.child;
    const children = unlessGone(() => fs.readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8'));
    return children?.match(/\d+/g)?.map(Number) ?? [];
  }

  #processes(): number[] {
    const namespaceOf = (pid: unknown) => unlessGone(() => fs.readlinkSync(`/proc/${pid}/ns/pid`));
    const own = namespaceOf(this.#first()[0]);
    return fs
      .readdirSync('/proc')
      .map(Number)
      .filter((pid) => own !== undefined && namespaceOf(pid) === own);
  }

  #asUser(command: readonly string[], more: readonly string[] = []): string[] {
    const { uid, capabilities, env, workingDir, hostname } = this.#spec;
    const bounds = capabilities && [
      '-all',
      ...capabilities.map((each) => `+${each.toLowerCase().replace('cap_', '')}`),
    ];
    return [
      ...['setpriv', `--reuid=${uid}`, `--regid=${uid}`, '--clear-groups', '--no-new-privs'],
      ...(bounds ? [`--bounding-set=${bounds}`] : []),
      ...[
        'env',
        '-i',
        `--chdir=${workingDir}`,
        `HOSTNAME=${hostname}`,
        'HOME=/',
        ...env,
        ...more,
        ...command,
      ],
    ];
  }
}

function rootScript({ root, hostname, account, mounts, tmpfs }: ContainerSandboxSpec): string {
  const bind = ({ source, target, isWritable }: BindMount): string => {
    const to = shellQuote(`.${target}`);
    const make = fs.statSync(source).isDirectory() ? `mkdir -p ${to}` : `install -D /dev/null ${to}`;
    return `[ -e ${to} ] || ${make}; mount --bind -o ${isWritable ? 'rw' : 'ro'} ${shellQuote(source)} ${to}`;
  };
  const devices = ['null', 'zero', 'random', 'urandom'].map((name) => `/dev/${name}`);
  const system = ['/usr', '/etc/alternatives', '/etc/ld.so.cache', ...devices];
  return `mount -t tmpfs -o mode=755 root ${shellQuote(root)}
    cd ${shellQuote(root)}
    mkdir etc proc dev tmp
    cp -P /bin /sbin /lib* .
    ln -s /proc/self/fd dev/fd
    printf '%s:x:%s:%s::/:/bin/sh\\n' root 0 0 ${account.name} ${account.uid} ${account.uid} > etc/passwd
    echo '127.0.0.1 localhost' > etc/hosts
    echo 'hosts: files dns' > etc/nsswitch.conf
    printf 'nameserver ${bridgeGatewayAddress}\\noptions ndots:0\\n' > etc/resolv.conf
    hostname ${hostname}
    mount -t proc proc proc
    ${['/dev/shm', ...tmpfs].map((path) => `mount --mkdir -t tmpfs tmp ${shellQuote(`.${path}`)}`).join('\n')}
    ${[...system.map((path) => ({ source: path, target: path })), ...mounts].map(bind).join('\n')}
    mount -o remount,bind,ro .
    exec chroot . sh -c 'echo >&3; exec "$@" 3>&-' - "$@"`;
}

/** Runs `work`, and ignores the error if the process has ended meanwhile. */
function unlessGone<Result>(work: () => Result): Result | undefined {
  try {
    return work();
  } catch {
    return undefined;
  }
}
