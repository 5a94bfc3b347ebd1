/** A real client would load hundreds of modules at each restart. */
export const redisClientSource = String.raw`async function redis(...words) {
  const socket = require('net').connect(6379);
  const lines = words.map(String).flatMap((word) => ['$' + word.length, word]);
  socket.write(['*' + words.length, ...lines, ''].join('\r\n'));
  const [reply] = await require('events').once(socket, 'data');
  socket.end();
  return String(reply).split('\r\n')[1];
}`;
