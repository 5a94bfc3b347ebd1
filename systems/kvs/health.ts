/** A minimal container health check. It exits with 0 when the instance is ready. */
const { HOST, PORT, SOCKET_ADDRESS } = process.env;
const port = PORT?.trim() || SOCKET_ADDRESS?.trim().split(':').at(-1) || '8090';
const host = HOST?.trim().replace(/^\[|\]$/g, '') ?? '';
// An instance that listens on all addresses is checked on loopback.
const name = ['', '0.0.0.0', '::'].includes(host) ? '127.0.0.1' : host.includes(':') ? `[${host}]` : host;
const response = await fetch(`http://${name}:${port}/ready`).catch(() => undefined);
process.exitCode = response?.ok === true ? 0 : 1;
