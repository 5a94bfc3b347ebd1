import { type ChildProcess, execFile, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import path from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { spawnNode } from '../../../foundation/host/testing/index.ts';
import { limits } from './limits.ts';

const run = promisify(execFile);
const relay = fileURLToPath(new URL('./relay-process.ts', import.meta.url));
const subnet = '10.77.0';

/** A test's handle on one machine of the network. */
export interface Machine {
  /** The address at which the other machines reach it. */
  readonly ip: string;
  /** The port that its Unix socket forwards to. */
  readonly port: number;
  /** A Unix socket that forwards to its port, regardless of network faults. */
  readonly socket: string;
  /** The command prefix that runs a program on this machine. */
  readonly prefix: readonly string[];
}

export interface NamespaceNetworkOptions {
  /** The folder for the Unix sockets. */
  readonly folder: string;
  readonly machines: number;
  /** The port on each machine that its Unix socket forwards to. */
  readonly port: number;
}

/**
 * Machines on one switch: network namespaces, each with a veth pair to a bridge in a separate namespace.
 * Without root, everything is inside a user namespace. The namespaces are anonymous, so they disappear with
 * the processes that hold them, which end with the test.
 */
export class Network {
  readonly machines: Machine[] = [];
  readonly #holders: ChildProcess[] = [];
  readonly #switch: readonly string[];

  /** Creates the network. Throws an error that names any missing prerequisite. */
  static async create({ folder, machines, port }: NamespaceNetworkOptions): Promise<Network> {
    const missing = missingNamespacePrerequisites();
    if (missing !== undefined) throw new Error(missing);
    const holder = spawn('unshare', [...newUser, '--net', 'sh', '-c', 'echo held; exec cat']);
    await held(holder);
    const network = new Network(holder);
    try {
      await network.#onSwitch('ip link add sw type bridge', 'ip link set sw up');
      for (let index = 0; index < machines; index++) {
        await network.#add(path.join(folder, `${index}.sock`), port);
      }
    } catch (error) {
      await network.close();
      throw error;
    }
    return network;
  }

  private constructor(holder: ChildProcess) {
    this.#holders.push(holder);
    this.#switch = enter(holder);
  }

  /** Disconnects a machine, so that its packets are lost in both directions. */
  async unplug(index: number): Promise<void> {
    await this.#onSwitch(`ip link set ${cable(index)} down`);
  }

  async plug(index: number): Promise<void> {
    await this.#onSwitch(`ip link set ${cable(index)} up`);
  }

  /** Drops packets from one machine to another, but not in the reverse direction. */
  async lose(from: number, to: number): Promise<void> {
    const { ip } = this.#machine(from);
    const { prefix } = this.#machine(to);
    await sh(
      prefix,
      'nft add table inet loss',
      "nft 'add chain inet loss in { type filter hook input priority 0; }'",
      `nft add rule inet loss in ip saddr ${ip} drop`,
    );
  }

  /** Stops dropping packets to this machine. */
  async loseNothing(to: number): Promise<void> {
    await sh(this.#machine(to).prefix, 'nft delete table inet loss');
  }

  /**
   * Records all traffic that crosses the switch, with tcpdump. Resolves to a function that stops the capture
   * and returns the pcap data.
   */
  async capture(): Promise<() => Promise<Buffer>> {
    const [program, ...args] = this.#switch as [string, ...string[]];
    const tcpdump = spawn(program, [...args, ...'tcpdump -i sw -Z root -B 65536 -U -w -'.split(' ')]);
    this.#holders.push(tcpdump);
    const chunks = tcpdump.stdout.toArray();
    const [line] = await once(createInterface(tcpdump.stderr), 'line');
    if (!line.startsWith('tcpdump: listening')) throw new Error(`Cannot capture with tcpdump: ${line}`);
    return async () => {
      tcpdump.kill('SIGINT');
      return Buffer.concat(await chunks);
    };
  }

  async close(): Promise<void> {
    for (const holder of this.#holders.toReversed()) {
      const ended = holder.exitCode === null && holder.signalCode === null ? once(holder, 'exit') : [];
      holder.kill('SIGKILL');
      await ended;
    }
  }

  async #add(socket: string, port: number): Promise<void> {
    const index = this.machines.length;
    const ip = `${subnet}.${index + 1}`;
    const inNewNamespace = [...this.#switch, 'unshare', '--net'];
    const holder = spawnNode([relay, socket, ip, String(port)], { prefix: inNewNamespace, plain: true });
    this.#holders.push(holder);
    await held(holder);
    const end = cable(index);
    await this.#onSwitch(
      `ip link add ${end} type veth peer name eth0 netns ${holder.pid}`,
      `ip link set ${end} master sw`,
      `ip link set ${end} up`,
    );
    const prefix = enter(holder);
    await sh(prefix, 'ip link set lo up', `ip address add ${ip}/24 dev eth0`, 'ip link set eth0 up');
    this.machines.push({ ip, port, socket, prefix });
  }

  #machine(index: number): Machine {
    const machine = this.machines[index];
    if (machine === undefined) throw new Error(`There is no machine ${index}.`);
    return machine;
  }

  async #onSwitch(...commands: readonly string[]): Promise<void> {
    await sh(this.#switch, ...commands);
  }
}

const isRoot = process.getuid?.() === 0;
const newUser = isRoot ? [] : ['--user', '--map-root-user'];

/** Describes the missing prerequisites for network namespaces, or returns undefined if there are none. */
export function missingNamespacePrerequisites(): string | undefined {
  if (process.platform !== 'linux') return 'Network namespaces need Linux: run this test there.';
  const programs = ['unshare', 'nsenter', 'ip', 'nft'];
  const lacking = programs.filter((program) => spawnSync(program, ['--version']).error !== undefined);
  // On some systems nft and ip are only on root's PATH.
  if (lacking.length > 0) {
    const names = lacking.join(', ');
    return `Missing for network namespaces: ${names}. Debian: apt-get install util-linux iproute2 nftables.`;
  }
  const tried = spawnSync('unshare', [...newUser, '--net', 'ip', 'link', 'add', 'sw', 'type', 'bridge']);
  if (tried.status === 0) return undefined;
  const how = isRoot ? 'as root with CAP_NET_ADMIN and CAP_SYS_ADMIN' : 'as root, or allow user namespaces';
  return `No network namespace can be made here (${String(tried.stderr).trim()}): run this test ${how}.`;
}

function cable(index: number): string {
  return `cable${index}`;
}

function enter({ pid }: ChildProcess): string[] {
  const user = isRoot ? [] : ['--user', '--preserve-credentials'];
  return ['nsenter', '--target', String(pid), ...user, '--net'];
}

async function sh(prefix: readonly string[], ...commands: readonly string[]): Promise<void> {
  const [program, ...args] = prefix as [string, ...string[]];
  await run(program, [...args, 'sh', '-c', commands.join(' && ')]);
}

/** Resolves once the holder process reports that it has entered its namespace. */
async function held(holder: ChildProcess): Promise<void> {
  holder.stderr?.setEncoding('utf8');
  let said = '';
  holder.stderr?.on('data', (text: string) => {
    said += text;
  });
  const told = once(holder.stdout as NodeJS.EventEmitter, 'data', {
    signal: AbortSignal.timeout(limits.startMs),
  });
  const ended = once(holder, 'exit').then(() => {
    throw new Error(`A namespace could not be made: ${said}`);
  });
  await Promise.race([told, ended]);
  ended.catch(() => {});
}
