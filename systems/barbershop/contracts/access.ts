import { z } from 'zod';
import { accountForms, Credential, ShopMode } from './account-forms.ts';
import { mailOperations } from './mails.ts';
import { Email, Id, Language, LinkToken, Timestamp } from './schemas.ts';

export const SessionBody = z.object({ user_id: z.int(), token: z.string() });
const LinkSession = SessionBody.extend({ username: z.string() });
const OfLink = z.object({ token: LinkToken });
const OfId = z.object({ id: Id });
const LinkBody = z.object({ url: z.string() });

const LinkKind = z.enum(['setup', 'invitation', 'reset', 'email', 'sign-in']);
export type LinkKind = z.infer<typeof LinkKind>;

const StaffMember = z.object({
  id: z.int(),
  name: z.string(),
  rating: z.string(),
  is_owner: z.boolean(),
  has_left: z.boolean(),
  is_trusted: z.boolean().describe('False for a barber of an open shop whom nobody invited.'),
});
export type StaffMember = z.infer<typeof StaffMember>;

const Roster = z.object({ mode: ShopMode, is_demo: z.boolean(), staff: z.array(StaffMember) });
export type Roster = z.infer<typeof Roster>;

const Contact = z.object({
  id: z.int(),
  name: z.string(),
  email: z.string().nullable(),
  language: z.string().nullish(),
  username: z.string().optional(),
  follower_ids: z
    .array(z.int())
    .optional()
    .describe('The relatives who follow their last change of address.'),
});
export type Contact = z.infer<typeof Contact>;

const Invitation = z.object({
  url: z.string().optional().describe('In a managed shop, only for a fresh session.'),
  id: z.int(),
  email: z.string().nullable(),
  expires_at: Timestamp,
});
const { account } = accountForms.managed;
const slow = { timeoutMs: 10_000 } as const;

/** The operations of authen that decide who gets in: links, email addresses, staff and the shop's mode. */
export const accessOperations = {
  readLink: {
    http: 'POST /links/read',
    input: OfLink,
    output: z.object({ kind: LinkKind, username: z.string().nullable(), email: z.string().nullable() }),
  },
  join: {
    http: 'POST /links/join',
    input: account.extend(OfLink.shape),
    output: LinkSession,
    errors: { taken: { status: 400 } },
    ...slow,
  },
  resetPassword: {
    http: 'POST /links/password',
    input: OfLink.extend({ password: account.shape.password }),
    output: LinkSession,
    ...slow,
  },
  signInByLink: { http: 'POST /links/signin', input: OfLink, output: LinkSession },
  verifyEmail: {
    http: 'POST /links/email',
    auth: 'required',
    input: OfLink.extend({
      staying_ids: z.array(z.int32()).default([]).describe('The relatives who keep the former address.'),
    }),
  },
  forgotPassword: { http: 'POST /authen/forgot', input: z.object({ email: Email }) },
  email: {
    http: 'GET /authen/email',
    auth: 'required',
    output: z.object({ verified: z.string().nullable(), pending: z.string().nullable() }),
  },
  setEmail: {
    http: 'POST /authen/email',
    auth: 'required',
    input: z.object({ email: Email, language: Language.optional() }),
  },
  setLanguage: {
    http: 'PUT /authen/language',
    idempotencyKey: 'header',
    auth: 'required',
    input: z.object({ language: Language }),
  },

  rememberDevice: { http: 'POST /authen/device', auth: 'required' },
  // Declaring the cookie makes the platform refuse this request from any other origin.
  resumeSession: {
    http: 'POST /authen/device/token',
    cookies: z.object({ barbershop_device: z.string().optional() }),
    output: LinkSession,
  },
  ...mailOperations,

  team: {
    http: 'GET /staff',
    auth: 'required',
    output: z.object({ staff: z.array(StaffMember), invitations: z.array(Invitation) }),
  },
  invite: {
    http: 'POST /invitations',
    auth: 'required',
    input: z.object({ email: Email.optional() }),
    output: LinkBody,
  },
  revokeInvitation: { http: 'DELETE /invitations/:id', auth: 'required', input: OfId },
  passwordLink: { http: 'POST /users/:id/password-link', auth: 'required', input: OfId, output: LinkBody },
  reinstate: { http: 'POST /staff/:id/return', auth: 'required', input: OfId },
  setMode: {
    http: 'POST /mode',
    auth: 'required',
    input: z.discriminatedUnion('mode', [
      z.object({ mode: z.literal('open') }),
      z.object({ mode: z.literal('managed'), keep_barber_ids: z.array(Id) }),
    ]),
    ...slow,
  },

  roster: { output: Roster, idempotent: true, callers: ['booking'] },
  mode: { output: ShopMode, idempotent: true, callers: ['booking'] },
  isLastOwner: { input: OfId, output: z.boolean(), idempotent: true, callers: ['gateway'] },
  contacts: {
    input: z.object({ ids: z.array(Id).min(1) }),
    output: z.array(Contact),
    idempotent: true,
    callers: ['booking'],
  },
  disableBarber: { input: OfId, callers: ['booking'] },
  setMeanRating: {
    input: OfId.extend({ sum: z.int(), count: z.int().positive() }),
    idempotent: true,
    callers: ['booking'],
  },
  ownerLink: {
    input: z.object({ username: Credential.optional() }),
    output: LinkBody.extend({ username: z.string().nullable() }),
    callers: [],
  },
  demoAccounts: { output: z.array(z.string()).describe('Empty unless the shop is a demo.'), callers: [] },
  demoLink: { input: z.object({ username: Credential }), output: LinkBody, callers: [] },
  demoOwnerLink: {
    output: LinkBody.partial().describe('Empty if the shop has a real owner.'),
    callers: [],
  },
} as const;
