import { once } from 'node:events';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { expect, it, onTestFinished } from 'vitest';
import { harDocumentOf, harEntry } from '../../programs/testing/har.ts';
import { temporaryProject } from '../../programs/testing/project.ts';
import { replyOutcomeOf } from '../../run/call.ts';
import { ReplayIdTranslator } from '../aliases.ts';
import { RecordedCallSource } from './recording.ts';

const read = (...entries) =>
  new RecordedCallSource(join(temporaryProject({ 'a.har': harDocumentOf(...entries) }), 'a.har'), 'app');

const stepsOf = ({ script }) =>
  script.steps.map(({ operation, reply }) => `${operation.name}: ${replyOutcomeOf(reply)}`);

function textEntry(line, { postData, page, ...options }) {
  const { request, response } = harEntry(line, options);
  return {
    request: { ...request, postData: postData ?? request.postData },
    response: { ...response, content: { text: page } },
  };
}

/** Sends the call that follows these replies to a real server, and returns what arrived. */
async function sentAfter({ script }, ...replies) {
  let arrived: unknown;
  const server = createServer(async (request, response) => {
    arrived = {
      url: request.url,
      cookie: request.headers.cookie,
      body: (await buffer(request)).toString('latin1'),
    };
    response.end();
  });
  onTestFinished(() => void server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');

  const call = script.callAt(replies.length, replies);
  await call.operation.send(call, { address: () => `http://127.0.0.1:${server.address().port}` });
  return arrived;
}

const part = (head, content) => `--b\r\nContent-Disposition: form-data; ${head}\r\n\r\n${content}\r\n`;
const multipart = 'multipart/form-data; boundary=b';
const created = harEntry('POST /carts', { reply: { id: 57 } });

it.each([
  [
    'application/json',
    '{ "cartId" : ID,\n"quantity":57, "n":1.50, "big":12345678901234567891, "a":"\\u00e9"}',
  ],
  ['application/json', '{"cart":"/api/carts/ID","note":"cart 57"}'],
  ['application/json', '{"query":"mutation { payCart(id: ID, amount: 57) }"}'],
  ['application/json', '{"query":"mutation($id: Int) { payCart(id: $id) }", "variables":{"id":ID}}'],
  ['application/xml', '<pay><cartId>ID</cartId><amount>57</amount></pay>'],
  ['application/x-www-form-urlencoded', 'a=x%20y&cart_id=ID&a=x+y&flag&b[]=%7e'],
  [
    multipart,
    `${part('name="cartId"', 'ID').repeat(2)}${part('name="f"; filename="f"', '\xff\0 57')}--b--\r\n`,
  ],
  ['application/octet-stream', '\xff\xfe cartId=57'],
])('changes only the id in %s %j', async (mimeType, template) => {
  const text = btoa(template.replaceAll('ID', '57'));
  const pay = textEntry('POST /pay?b=%7e&a&cart=57', {
    postData: { mimeType, text, encoding: 'base64' },
    headers: { cookie: 'a=s%3Ax' },
  });

  expect(await sentAfter(read(created, pay), { body: { id: 3 } })).toEqual({
    url: '/pay?b=%7e&a&cart=3',
    cookie: 'a=s%3Ax',
    body: template.replaceAll('ID', '3'),
  });
});

const idPairs = [
  ['57', '3'],
  ['k7Qx2a', 'zzpqrs'],
  ['1b4e28ba-2fa1-11d2-883f-0016d3cca427', 'c232ab00-9414-11ec-b3c8-9f6bdeced846'],
];

it.each([
  '<a href="/carts/new">57 left</a><a href="/carts/ID">Open</a>',
  '<li data-cart-id="ID">',
  '<select name="cart"><option value="ID">Mine</option></select>',
  '<script>start({ cart: { id: "ID" } })</script>',
  'Cart ID was created.',
  '</carts/ID>; rel="self"',
  'ID',
])('carries an id from %j, in a page or a header', (template) => {
  for (const [recorded, replayed] of idPairs) {
    const before = template.replace('ID', recorded);
    const after = template.replace('ID', replayed);
    const pay = harEntry(`POST /carts/${recorded}/pay`);

    const fromPage = read(textEntry('POST /carts', { page: before }), pay);
    expect(fromPage.script.callAt(1, [{ body: after }]).input).toEqual({ id: replayed });
    if (template.startsWith('<select')) continue;

    const fromHeader = read(harEntry('POST /carts', { replyHeaders: { 'x-made': before } }), pay);
    expect(fromHeader.script.callAt(1, [{ headers: { 'x-made': after } }]).input).toEqual({ id: replayed });
  }
});

it("translates a page's token between two runs", () => {
  const aliases = new ReplayIdTranslator();
  aliases.learn({ body: '<input value="a1b2c3d4e5">' }, { body: '<input value="f6g7h8i9j0">' });
  expect(aliases.toActual({ csrf: 'a1b2c3d4e5' })).toEqual({ csrf: 'f6g7h8i9j0' });
});

it('says which numbers it cannot tell from an id', () => {
  const body = { quantity: 57, menge: 57, productId: 57 };
  const recording = read(created, harEntry('POST /carts/57/lines', { body }));
  expect(recording.script.callAt(1, [{ body: { id: 3 } }]).input).toEqual({ id: '3', body });
  expect(recording.notes).toEqual([
    expect.stringContaining('"menge"'),
    expect.stringContaining('"productId"'),
  ]);
});

it.each([
  [{ text: `${part('name="photo"; filename="me.jpg"', '')}--b--` }, 'me.jpg (field photo)'],
  [{ params: [{ name: 'photo', fileName: 'me.jpg' }] }, 'me.jpg (field photo)'],
  [{}, 'left out its body'],
])('names the upload that %j leaves out', (content, note) => {
  const { notes } = read(textEntry('POST /photos', { postData: { mimeType: multipart, ...content } }));
  expect(notes).toEqual([expect.stringContaining(note)]);
});

it('tells GraphQL operations and their refusals apart', () => {
  const entry = (body, reply) => harEntry('POST /api', { body, reply });
  const recording = read(
    entry({ query: 'mutation A { a } query B { b }', operationName: 'B' }),
    entry({ query: '# query\nmutation { x: pay }' }, { data: { x: { errorCode: 'DECLINED' } } }),
    entry(
      [{ query: 'mutation M { c }' }, { query: 'mutation M { d }' }],
      [{ data: { c: { userErrors: [] } } }, { errors: [{ message: 'No' }] }],
    ),
    entry({ query: 'red shoes' }),
  );
  expect(stepsOf(recording)).toEqual([
    'POST /api B: ok',
    'POST /api pay: DECLINED',
    'POST /api c: ok',
    'POST /api d: No',
    'POST /api: ok',
  ]);
  expect(recording.operations[0].method).toBe('GET');
});

const conflict = '{"error":{"message":"No","data":{"code":"CONFLICT","httpStatus":409}}}';

it.each([
  `[{"result":{"data":1}},${conflict}]`,
  `{"0":[[0],[null,0,0]],"1":[[0],[null,0,1]]}\n[1,0,[[${conflict}]]]\n` +
    `[0,0,[[{"result":0}],["result",0,2]]]\n`,
])('splits a tRPC batch with the response %j', async (page) => {
  const recording = read(
    created,
    textEntry('POST /rpc/cart.add,cart.pay?batch=1', { body: { 0: {}, 1: 57 }, page }),
  );
  expect(stepsOf(recording).slice(1)).toEqual(['POST /rpc/cart.add: ok', 'POST /rpc/cart.pay: CONFLICT']);
  expect(await sentAfter(recording, { body: { id: 3 } }, {})).toEqual({
    url: '/rpc/cart.pay?batch=1',
    body: '{"0":3}',
  });
});

it('tells server actions and their refusals apart', () => {
  const action = (id, result) =>
    textEntry('POST /carts', {
      headers: { 'Next-Action': id },
      body: [57, 57],
      page: `0:{"a":"$@1"}\n1:${result}\n`,
    });
  const form = textEntry('POST /', {
    postData: { mimeType: multipart, params: [{ name: '$ACTION_ID_c3' }] },
  });
  const recording = read(action('a1', '{"id":57}'), action('b2', '{"error":"Sold out"}'), form);

  expect(stepsOf(recording)).toEqual(['POST /carts a1: ok', 'POST /carts b2: Sold out', 'POST / c3: ok']);
  expect(recording.script.callAt(1, [{ body: { id: 3 } }]).input.body).toEqual([3, 57]);
});
