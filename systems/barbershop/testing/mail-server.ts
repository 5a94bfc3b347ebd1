import { once } from 'node:events';
import { buffer } from 'node:stream/consumers';
import ICAL from 'ical.js';
import PostalMime from 'postal-mime';
import { SMTPServer } from 'smtp-server';
import { vi } from 'vitest';

/** Reads an iCalendar file with a parser that shares no code with its writer. */
export function parseCalendar(text: string) {
  const calendar = new ICAL.Component(ICAL.parse(text));
  return calendar.getAllSubcomponents('vevent').map((component) => {
    const { uid, sequence, summary, description, location, startDate, endDate } = new ICAL.Event(component);
    return {
      uid,
      sequence,
      summary,
      description,
      location,
      start: startDate.toJSDate().toISOString(),
      end: endDate.toJSDate().toISOString(),
      method: calendar.getFirstPropertyValue('method'),
      organizer: component.getFirstPropertyValue('organizer'),
      status: component.getFirstPropertyValue('status'),
    };
  });
}

async function parseMail(raw: Buffer) {
  const {
    messageId,
    to,
    subject = '',
    text = '',
    html,
    attachments,
  } = await PostalMime.parse(raw, { attachmentEncoding: 'utf8' });
  const url = new URL(/^http\S+$/m.exec(text)?.[0] ?? 'about:blank');
  const file = attachments.find(({ filename }) => filename === 'appointment.ics');
  const events = file ? parseCalendar(String(file.content)) : [];
  const access = { id: Number(url.pathname.split('/').at(-1)) || undefined, token: url.hash.slice(1) };
  return {
    messageId,
    to: to?.[0]?.address,
    subject,
    text,
    html,
    url: url.href,
    access,
    code: /^\d{6}$/m.exec(text)?.[0],
    events,
    event: events[0],
  };
}

/** Starts an SMTP server on a free port of loopback. */
export async function startMailServer(options = {}) {
  const unread: Awaited<ReturnType<typeof parseMail>>[] = [];
  /** Every mail by its id. Like a mailbox, it drops a repetition. */
  const received = new Map();
  const state = { isDown: false, refusals: new Map<string, string>() };
  const server = new SMTPServer({
    disabledCommands: ['STARTTLS'],
    disableReverseLookup: true,
    allowInsecureAuth: true,
    closeTimeout: 100,
    onConnect: (_, done) =>
      done(state.isDown ? Object.assign(new Error('Down'), { responseCode: 421 }) : null),
    onAuth: ({ password }, _, done) =>
      done(password === 'p@ss' ? null : new Error('Wrong'), { user: 'shop' }),
    onRcptTo({ address }, _, done) {
      const refusal = state.refusals.get(address);
      done(refusal && Object.assign(new Error(refusal), { responseCode: 550 }));
    },
    async onData(stream, _, done) {
      const mail = await parseMail(await buffer(stream));
      unread.push(mail);
      received.set(mail.messageId, mail);
      await state.beforeReply?.(mail);
      done();
    },
    ...options,
  });
  server.on('error', () => {});
  await once(server.listen(0, '127.0.0.1'), 'listening');

  return {
    url: `smtp://shop:p%40ss@127.0.0.1:${server.server.address().port}`,
    state,
    received,
    unreadBy: (to: string) => unread.filter((mail) => mail.to === to).map(({ subject }) => subject),
    /** Waits for a mail whose subject starts with this text, and marks it as read. */
    next: (to: string, subject: string) =>
      vi.waitUntil(
        () => {
          const index = unread.findIndex((mail) => mail.to === to && mail.subject.startsWith(subject));
          return index >= 0 && unread.splice(index, 1)[0];
        },
        { timeout: 60_000, interval: 10 },
      ),
    close: () => new Promise((resolve) => server.close(resolve)),
  };
}
