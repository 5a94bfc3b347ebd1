import { connect } from 'node:net';
import type { Clock, Timer } from '../../../foundation/host/index.ts';

const retryMs = 500;

/**
 * Polls `url` until it accepts a connection, then calls `done`. Returns a function that stops the polling.
 */
export function pollUntilUrlReachable(clock: Clock, url: string, done: () => void): () => void {
  const { hostname, port } = new URL(url);
  let timer: Timer | undefined;
  const attempt = () =>
    connect(Number(port), hostname, () => {
      socket.destroy();
      done();
    }).on('error', () => {
      timer = clock.setTimer(retryMs, () => {
        socket = attempt();
      });
    });
  let socket = attempt();
  return () => {
    timer?.cancel();
    socket.destroy();
  };
}
