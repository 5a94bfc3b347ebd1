import { randomUUID } from 'node:crypto';
import { on } from 'node:events';
import type { SystemCommand } from 'holdfast/topology';

const usage = '<token> <connect_url> <text>';
const timeoutMs = 15_000;

interface Frame {
  readonly type: string;
  readonly message?: string;
  readonly detail?: string;
  readonly seq?: number;
  readonly id?: string;
}

/** `holdfast barbershop say`: a chat client for a terminal, since curl has no WebSockets. */
export const terminalChatCommand: SystemCommand = {
  name: 'say',
  summary: 'print the messages of a chat, and send one',
  usage,
  async run({ args, addressOf, print, complain }) {
    const [token, connectUrl = '', message] = args;
    if (args.length !== 3 || !URL.canParse(connectUrl)) {
      complain(`Usage: npx holdfast barbershop say ${usage}`);
      return 2;
    }

    // The host of `connectUrl` is replaced, because inside a deployment the gateway has a different address
    // than for its clients.
    const url = `${addressOf('gateway')}${new URL(connectUrl).pathname}?after=0`;
    const { WebSocket } = await import('ws');
    const socket = new WebSocket(url, { headers: { authorization: `Bearer ${token}` } });
    const id = randomUUID();
    socket.on('open', () => socket.send(JSON.stringify({ type: 'chat_message', message, id })));

    try {
      const frames = on(socket, 'message', { close: ['close'], signal: AbortSignal.timeout(timeoutMs) });
      for await (const [data] of frames) {
        const frame = JSON.parse(String(data)) as Frame;
        if (frame.type === 'error') {
          complain(String(frame.detail));
          return 1;
        }

        // Notices of joining and leaving have no sequence number.
        if (frame.seq !== undefined) print(String(frame.message));
        if (frame.id === id) return 0;
      }
      complain('The connection closed before the message was confirmed.');
      return 1;
    } finally {
      // Closing during the handshake emits an error.
      socket.on('error', () => {}).close();
    }
  },
};
