import { glob, readFile, stat } from 'node:fs/promises';
import { join } from 'node:path';
import type { DemoMail } from 'holdfast/topology';
import { limits } from './limits.ts';

const mailLayout = /^To: (.*)\nSubject: (.*)\n\n([\s\S]*)$/;

/** Reads the latest mails that `mail/send.ts` has written to a folder, the newest first. */
export async function readInbox(folder: string): Promise<DemoMail[]> {
  const files: Pick<DemoMail, 'id' | 'sentAtMs'>[] = [];
  for await (const id of glob('mail-*.txt', { cwd: folder })) {
    files.push({ id, sentAtMs: (await stat(join(folder, id))).mtimeMs });
  }
  const latest = files.toSorted((a, b) => b.sentAtMs - a.sentAtMs).slice(0, limits.inboxMailsMax);

  const mails: DemoMail[] = [];
  for (const file of latest) {
    const [, to = '', subject = '', text] =
      mailLayout.exec(await readFile(join(folder, file.id), 'utf8')) ?? [];
    // A file that is still being written appears at the next reading.
    if (text !== undefined) mails.push({ ...file, to, subject, text: text.trim() });
  }
  return mails;
}
