import { expect, it, onTestFinished } from 'vitest';
import { loadMessages } from '../languages/files.ts';
import { startMailServer } from '../testing/mail-server.ts';
import { mailTransportOf } from './security.ts';
import { sendMail } from './send.ts';

it.each([
  [undefined, 'off'],
  ['smtps://shop:secret@mail.example:465', 'encrypted'],
  ['smtp://shop:secret@mail.example:587?requireTLS=true', 'encrypted'],
  ['smtp://shop:secret@[::1]:25', 'local'],
  ['smtp://shop:secret@127.0.0.1:25', 'local'],
  ['smtp://mail.example:25', 'unprotected'],
  ['smtp://shop:secret@127.mail.example:587', 'encrypted'],
  ['smtp://shop:secret@mail.example:587?ignoreTLS=true', 'unprotected'],
  ['smtp://shop:secret@mail.example:587?requireTLS=false', 'unprotected'],
  ['smtp://shop:secret@mail.example:587?requireTLS=true&ignoreTLS=true', 'encrypted'],
  ['smtp://shop:secret@mail.example:587?requireTLS=no', 'unprotected'],
  ['smtps://shop:secret@mail.example:465?secure=false', 'encrypted'],
])('judges %s as %s', async (SMTP_URL, transport) => {
  expect(await mailTransportOf({ SMTP_URL })).toBe(transport);
});

const mail = {
  id: '1',
  to: 'gus@example.com',
  subject: 'Hello',
  paragraphs: [],
  action: { label: 'Open', url: 'https://shop.example' },
  shop: { settings: { name: 'Shop', address: '', phone: '' }, face: { colour: null, logo_path: null } },
  messages: await loadMessages('en', {}),
};

/** Returns a URL that leads to this machine without saying so, and whether each login was encrypted. */
async function startRemoteServer(options = {}) {
  const logins = [];
  function onAuth(_, { secure }, done) {
    logins.push(secure);
    done(null, { user: 'shop' });
  }
  const server = await startMailServer({ ...options, onAuth });
  onTestFinished(server.close);
  return { url: server.url.replace('127.0.0.1', '0.0.0.0'), logins };
}

it('sends no password to a server without TLS, unless the URL allows it', async () => {
  const { url, logins } = await startRemoteServer();

  expect((await sendMail({ SMTP_URL: url }, mail))?.message).toContain('STARTTLS');
  expect(logins).toEqual([]);
  expect(await sendMail({ SMTP_URL: `${url}?requireTLS=false` }, mail)).toBeUndefined();
  expect(logins).toEqual([false]);
});

it('sends the password after STARTTLS, and only to a server that it trusts', async () => {
  const { url, logins } = await startRemoteServer({ disabledCommands: [] });

  expect(await sendMail({ SMTP_URL: url }, mail)).toBeDefined();
  expect(await sendMail({ SMTP_URL: `${url}?tls.rejectUnauthorized=false` }, mail)).toBeUndefined();
  expect(logins).toEqual([true]);
});
