import net from 'node:net';

/**
 * Runs inside a network namespace and forwards a Unix socket, which crosses namespaces, to a port on the
 * namespace's own address. That gives the test access regardless of network faults. It exits when the test
 * closes its standard input.
 */
const [socket = '', host = '', port = ''] = process.argv.slice(2);

const server = net.createServer((outer) => {
  const inner = net.connect({ port: Number(port), host });
  outer.pipe(inner);
  inner.pipe(outer);
  // A failure of either side closes the other.
  for (const [side, other] of [
    [outer, inner],
    [inner, outer],
  ] as const) {
    side.on('error', () => {});
    side.on('close', () => other.destroy());
  }
});
server.listen(socket, () => console.log('relaying'));
process.stdin.resume().on('end', () => process.exit());
