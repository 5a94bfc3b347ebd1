import { execFile, execFileSync } from 'node:child_process';
import { createSocket } from 'node:dgram';
import { connect, createServer } from 'node:net';
import { pipeline } from 'node:stream';

export const bridgeGatewayAddress = '172.18.0.1';

/** A bridge with Docker's addressing: the lowest free address, and DNS for running containers only. */
export class BridgeNetwork {
  /** The names of the container at each address in use. */
  readonly #names = new Map<string, readonly string[]>();

  constructor() {
    const input = `link set lo up
      link add br0 address 02:42:ac:12:00:01 type bridge
      address add ${bridgeGatewayAddress}/24 dev br0
      link set br0 up`;
    execFileSync('ip', ['-batch', '-'], { input });
    const dns = createSocket('udp4').bind(53, bridgeGatewayAddress);
    dns.on('message', (query, { port, address }) =>
      dns.send(this.#respond(query), port, address, () => {}),
    );
  }

  /** Returns the address, and a script that connects the network namespace in which it runs. */
  join(names: readonly string[]): { readonly address: string; readonly script: string } {
    let host = 2;
    while (this.#names.has(`172.18.0.${host}`)) host++;
    const address = `172.18.0.${host}`;
    this.#names.set(address, names);
    const script = `
      ip link add eth0 address 02:42:ac:12:00:${host.toString(16)} type veth peer name v${address} netns 1
      nsenter -t 1 -n ip link set v${address} master br0 up
      ip address add ${address}/24 dev eth0
      ip link set eth0 up
      ip route add default via ${bridgeGatewayAddress}`;
    return { address, script };
  }

  async leave(address: string): Promise<void> {
    // The kernel may have removed the link with its namespace already.
    await new Promise((resolve) => execFile('ip', ['link', 'delete', `v${address}`], resolve));
    this.#names.delete(address);
  }

  /** Forwards a Unix socket to a container's port. Returns the function that ends this. */
  publish(path: string, host: string, port: number): () => void {
    const server = createServer((socket) => {
      pipeline(socket, connect({ host, port, noDelay: true }), socket, () => {});
    }).listen(path);
    return () => server.close();
  }

  /** RFC 1035, section 4.1: an A record, an empty response for other types, or NXDOMAIN. */
  #respond(query: Buffer): Buffer {
    const labels: string[] = [];
    let at = 12;
    for (let length = query[at++]; length; length = query[at++]) {
      labels.push(query.toString('latin1', at, at + length));
      at += length;
    }
    const name = labels.join('.').toLowerCase();
    const [address] = [...this.#names].find(([, names]) => names.includes(name)) ?? [];
    const octets = query.readUInt16BE(at) === 1 ? address?.split('.').map(Number) : undefined;
    const header = [0x81, address ? 0x80 : 0x83, 0, 1, 0, octets ? 1 : 0, 0, 0, 0, 0];
    const record = octets ? [0xc0, 12, 0, 1, 0, 1, 0, 0, 2, 88, 0, 4, ...octets] : [];
    return Buffer.from([...query.subarray(0, 2), ...header, ...query.subarray(12, at + 4), ...record]);
  }
}
