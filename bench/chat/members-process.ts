import { setTimeout } from 'node:timers/promises';
import { Prng } from 'holdfast/std';
import { WebSocket } from 'ws';
import { percentile } from '../measure/percentile.ts';
import type {
  ChatConnectionPlan,
  ChatDeliveryStats,
  ChatLoadOptions,
  ChatMemberLogin,
  ChatProtocol,
} from './members.ts';

/** Connections that are opened at once. */
const openingMax = 50;
/** How long to wait for messages still in flight at the end of a run. */
const patienceMs = 60_000;
const text = 'Do you have anything on Saturday, in the afternoon if possible?';

interface Speech {
  /** The frame that a member sends right after connecting. */
  readonly greeting?: string;
  /** The prefix of the frame that confirms the join. */
  readonly welcome: string;
  readonly say: (message: string, id: string) => string;
  readonly isPing: (frame: Buffer) => boolean;
}

const chatMessage = (message: string, id: string): string =>
  JSON.stringify({ type: 'chat_message', message, id });

/** For socket.io: Engine.IO 4, Socket.IO 5; 2 is a ping, 40 joins, 42 is an event. */
const speeches: Readonly<Record<ChatProtocol, Speech>> = {
  holdfast: {
    welcome: '{"type":"chat_message"',
    say: chatMessage,
    isPing: () => false,
  },
  'socket.io': {
    greeting: '40',
    welcome: '40',
    say: (message, id) => `42["chat_message",${JSON.stringify({ message, id })}]`,
    isPing: (frame) => frame.length === 1 && frame[0] === '2'.charCodeAt(0),
  },
};

const prng = new Prng(1);
const rooms: WebSocket[][] = [];
let speech: Speech;
let sentCount = 0;
let latenciesMs: number[] = [];
let onDelivery: () => void = () => {};

process.on('message', (asked: ChatConnectionPlan | ChatLoadOptions) => {
  void ('dialect' in asked ? enter(asked) : talk(asked)).then((answer) => process.send?.(answer));
});
process.on('disconnect', () => process.exit());

async function enter(entrance: ChatConnectionPlan): Promise<string> {
  speech = speeches[entrance.dialect];
  const seats = entrance.rooms.flatMap((room, at) => room.map((seat) => ({ seat, at })));
  const sitDown = async (): Promise<void> => {
    for (let next = seats.pop(); next !== undefined; next = seats.pop()) {
      const member = await connect(next.seat);
      rooms[next.at] = [...(rooms[next.at] ?? []), member];
    }
  };
  await Promise.all(Array.from({ length: openingMax }, sitDown));
  return 'ready';
}

async function connect({ url, headers }: ChatMemberLogin): Promise<WebSocket> {
  const socket = new WebSocket(url, { headers, perMessageDeflate: false });
  const isIn = Promise.withResolvers<void>();
  socket.on('open', () => speech.greeting !== undefined && socket.send(speech.greeting));
  socket.on('error', isIn.reject);
  socket.on('message', (frame: Buffer) => {
    if (speech.isPing(frame)) socket.send('3');
    else if (frame.toString('latin1', 0, speech.welcome.length) === speech.welcome) isIn.resolve();
    hear(frame);
  });
  await isIn.promise;
  return socket;
}

/** Records a message's latency. `[@123.456]` in its text is the time at which it was due. */
function hear(frame: Buffer): void {
  const start = frame.indexOf('[@');
  if (start < 0) return;
  const dueMs = Number(frame.toString('latin1', start + 2, frame.indexOf(']', start)));
  latenciesMs.push(performance.now() - dueMs);
  onDelivery();
}

/** Returns the time until the next event of a Poisson process with this rate. */
const gapMs = (perS: number): number => (-Math.log(1 - prng.fraction()) * 1_000) / perS;

/** Sends messages at random times in an open loop, regardless of how fast the server responds. */
async function talk({ perS, forMs }: ChatLoadOptions): Promise<ChatDeliveryStats> {
  latenciesMs = [];
  let expected = 0;
  const fromMs = performance.now();
  for (let dueMs = fromMs; dueMs < fromMs + forMs; dueMs += gapMs(perS)) {
    const earlyMs = dueMs - performance.now();
    if (earlyMs > 0) await setTimeout(earlyMs);
    const room = rooms[prng.below(rooms.length)] as WebSocket[];
    const speaker = room[prng.below(room.length)] as WebSocket;
    speaker.send(speech.say(`${text} [@${dueMs.toFixed(3)}]`, `${sentCount++}`));
    expected += room.length;
  }
  await Promise.race([
    new Promise<void>((resolve) => {
      onDelivery = () => latenciesMs.length === expected && resolve();
      onDelivery();
    }),
    setTimeout(patienceMs),
  ]);
  const [p50Ms, p99Ms] = [percentile(latenciesMs, 0.5), percentile(latenciesMs, 0.99)];
  return { deliveries: latenciesMs.length, expected, p50Ms, p99Ms };
}
