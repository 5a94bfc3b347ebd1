import { createHmac } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { createServer as createTcpServer } from 'node:net';
import { createInterface } from 'node:readline';
import { text } from 'node:stream/consumers';
import PostalMime from 'postal-mime';
import { onTestFinished } from 'vitest';

async function listen(server) {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  return server.address().port;
}

/**
 * A mock of Stripe's checkout API and its hosted payment page, which delivers the webhook event twice when
 * the customer pays. `/hostile` is a page of another origin that posts a form to the shop.
 */
export async function startFakeStripeServer(shopUrl, secret) {
  const deliveries = [];
  const deliver = async (order, key = secret) => {
    const data = { object: { client_reference_id: order } };
    const body = JSON.stringify({ id: `evt_${order}`, type: 'checkout.session.completed', data });
    const atS = Math.floor(Date.now() / 1_000);
    const signature = `t=${atS},v1=${createHmac('sha256', key).update(`${atS}.${body}`).digest('hex')}`;
    const headers = { 'content-type': 'application/json', 'stripe-signature': signature };
    deliveries.push((await fetch(`${shopUrl}/api/stripe`, { method: 'POST', headers, body })).status);
  };

  const server = createServer(async (request, response) => {
    const [, route, order] = request.url.split('/');
    const showForm = (action) =>
      response
        .setHeader('content-type', 'text/html')
        .end(`<form method="post" action="${action}"><button>Pay</button>`);

    if (route === 'v1') {
      const reference = new URLSearchParams(await text(request)).get('client_reference_id');
      response.end(JSON.stringify({ id: 'cs_1', url: `${url}/checkout/${reference}` }));
    } else if (route === 'paid') {
      for (const key of ['a wrong secret', secret, secret]) await deliver(order, key);
      response.writeHead(303, { location: shopUrl }).end();
    } else {
      showForm(route === 'hostile' ? `${shopUrl}/api/orders` : `/paid/${order}`);
    }
  });
  const url = `http://127.0.0.1:${await listen(server)}`;
  return { url, deliveries };
}

/** Accepts every mail. */
export async function startFakeSmtpServer() {
  const mails = [];
  const server = createTcpServer(async (socket) => {
    let lines: string[] | undefined;
    socket.on('error', () => {}).write('220 ready\r\n');
    for await (const line of createInterface({ input: socket })) {
      if (lines === undefined) {
        lines = line === 'DATA' ? [] : undefined;
        socket.write(lines ? '354 go on\r\n' : '250 ok\r\n');
      } else if (line === '.') {
        mails.push(await PostalMime.parse(lines.join('\r\n')));
        lines = undefined;
        socket.write('250 ok\r\n');
      } else lines.push(line);
    }
  });
  return { url: `smtp://127.0.0.1:${await listen(server)}`, mails };
}
