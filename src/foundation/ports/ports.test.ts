import { spawn } from 'node:child_process';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { describe, expect, it, onTestFinished } from 'vitest';
import { freePort, isPortFree } from './index.ts';

describe('freePort', () => {
  it('returns a port on which a server can listen, and does not return it again', async () => {
    const port = await freePort();

    expect(await isPortFree(port)).toBe(true);
    await expect(freePort({ portMin: port, portMax: port })).rejects.toThrow('No port from');
  });

  it('returns a port that a UDP server can bind', async () => {
    const port = await freePort();
    const socket = createSocket('udp4');
    onTestFinished(() => void socket.close());

    await once(socket.bind(port), 'listening');
    expect(socket.address().port).toBe(port);
  });

  const onLinux = it.runIf(process.platform === 'linux');
  onLinux('leaves a port to the process that chose it, although its server has not started', async () => {
    const program = `
      import { freePort } from '${import.meta.resolve('./index.ts')}';
      console.log(String(await freePort()));
      setInterval(() => {}, 1000);`;
    const other = spawn(process.execPath, ['--input-type=module', '--eval', program]);
    onTestFinished(() => void other.kill());
    const [line] = await once(other.stdout, 'data');
    const port = Number(String(line));

    await expect(freePort({ portMin: port, portMax: port })).rejects.toThrow('No port from');
  });
});
