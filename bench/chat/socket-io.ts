import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { loadComparisonLibrary } from '../calls/peers.ts';

// A chat with rooms as in socket.io's guide, over WebSockets only. It has no storage and no authentication.
// Members receive the same fields as from our chat.
const http = createServer();
const io = new (loadComparisonLibrary('socket.io').Server)(http, {
  transports: ['websocket'],
  serveClient: false,
});

interface Socket {
  readonly handshake: { readonly query: { readonly room: string } };
  join(room: string): void;
  on(event: 'chat_message', take: (said: { message: string; id: string }) => void): void;
}

io.on('connection', (socket: Socket) => {
  const { room } = socket.handshake.query;
  socket.join(room);
  socket.on('chat_message', ({ message, id }) => {
    const at = new Date().toISOString();
    io.to(room).emit('chat_message', { message: `Drill c. : ${message}`, seq: 1, user_id: 1, at, id });
  });
});
http.listen(0, '127.0.0.1', () => console.log(`ready ${(http.address() as AddressInfo).port}`));
