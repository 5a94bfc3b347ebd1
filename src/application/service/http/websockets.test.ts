import { afterEach, expect, it } from 'vitest';
import { type ServiceUnderTest, startUnderTest } from '../testing/service-under-test.ts';

let subject: ServiceUnderTest | undefined;

afterEach(async () => {
  await subject?.stop();
  subject = undefined;
});

const asking = (protocol: string) => ['Connection: upgrade', `Upgrade: ${protocol}`];

it('hands WebSocket upgrades to the service, and does not cut them off in a drain', async () => {
  const started = await startUnderTest({
    http(app, context) {
      app.get('/', () => ({ http: true }));
      context.acceptWebSockets(({ url }, socket, head) => {
        socket.write(`taken ${url} ${head}`);
        context.onDrain(() => socket.end(' drained'));
      });
    },
  });
  subject = started;
  const socket = await started.connect();
  socket.send('GET', '/any?a=1', asking('WebSocket')).write('first');
  await expect.poll(() => socket.unread).toMatch(/^taken \/any\?a=1 /);
  // An Upgrade to another protocol is ignored, not rejected.
  const other = await started.connect();
  expect(await other.send('GET', '/', asking('h2c')).answer()).toMatchObject({ status: 200 });
  const doubtful = await started.connect();
  doubtful.send('GET', '/any', [...asking('websocket'), 'Host: other']);
  expect(await doubtful.answer()).toMatchObject({ status: 400 });
  await started.service.drain();
  expect(socket.unread).toMatch(/ drained$/);
  expect(started.logged.join()).not.toContain('cut off');
});

it('serves a WebSocket upgrade as a plain request if the service accepts none', async () => {
  subject = await startUnderTest({ http: (app) => void app.get('/', () => ({ http: true })) });
  const connection = await subject.connect();
  const answer = await connection.send('GET', '/', asking('websocket')).answer();
  expect(answer).toMatchObject({ status: 200, body: '{"http":true}' });
});
