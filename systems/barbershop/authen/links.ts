import { type Database, defineJob, type HoldfastError, type Selectable, type Transaction } from 'holdfast';
import { z } from 'zod';
import type { LinkKind } from '../contracts/access.ts';
import { type MailSettings, newLinkToken, pageLink } from '../mail/settings.ts';
import { refusalError } from '../responses.ts';
import { limits } from './limits.ts';
import type { AuthenTables } from './schema.ts';

/** A link that works once. Its token is stored as it is, since this database also holds the signing keys. */
export type AccessLink = Selectable<AuthenTables['links']>;
export type AuthenReader = Pick<Database<AuthenTables>, 'selectFrom'>;

export const LinkMailJob = defineJob('mail-link', z.object({ id: z.int() }));

export const linkUrlOf = (settings: MailSettings, { token }: Pick<AccessLink, 'token'>): string =>
  pageLink(settings, '/link', token);

export const validLinks = (from: AuthenReader, nowMs: number) =>
  from.selectFrom('links').selectAll().where('expires_at_ms', '>', nowMs);

/** Adds a link, and mails it if it has an address. Except for invitations, it replaces the one before. */
export async function addLink(
  tx: Transaction<AuthenTables>,
  link: Pick<AccessLink, 'kind'> & Partial<Pick<AccessLink, 'user_id' | 'email'>>,
  nowMs: number,
): Promise<AccessLink> {
  const { kind, user_id = null, email = null } = link;
  if (kind !== 'invitation')
    await tx
      .deleteFrom('links')
      .where((eb) => eb.and({ kind, user_id }))
      .execute();

  const added = await tx
    .insertInto('links')
    .values({
      kind,
      user_id,
      email,
      token: newLinkToken(),
      expires_at_ms: nowMs + limits.linkLifetimeMs[kind],
    })
    .returningAll()
    .executeTakeFirstOrThrow();
  if (email !== null) await tx.enqueue(LinkMailJob, { id: added.id });
  return added;
}

/** Rejects with `not_found` unless the link is valid and, if `kinds` are given, of one of them. */
export async function requireLink(
  from: AuthenReader,
  token: string,
  nowMs: number,
  kinds?: readonly LinkKind[],
): Promise<AccessLink> {
  const link = await validLinks(from, nowMs).where('token', '=', token).executeTakeFirst();
  if (link === undefined || kinds?.includes(link.kind) === false) throw invalidLinkError();
  return link;
}

/** Uses the link up. Of concurrent uses only one succeeds. */
export async function spendLink(tx: Transaction<AuthenTables>, { id }: AccessLink): Promise<void> {
  await tx
    .deleteFrom('links')
    .where('id', '=', id)
    .returning('id')
    .executeTakeFirstOrThrow(invalidLinkError);
  await forgetMailOf(tx, id);
}

/** An invitation's mail belongs to no user, so it has to be deleted with its link. */
export async function forgetMailOf(tx: Transaction<AuthenTables>, id: number): Promise<void> {
  await tx.deleteFrom('authen_failed_mails').where('request', '=', JSON.stringify({ id })).execute();
}

export const invalidLinkError = (): HoldfastError => refusalError('link_expired');
