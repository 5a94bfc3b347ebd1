import { limits } from '../limits.ts';

/** Validates the sign-up form. It is pure, so that a page can run the same checks. */

export type UserType = 'customer' | 'employee' | 'admin';

export interface Registration {
  readonly username: string;
  readonly password: string;
  readonly firstName: string;
  readonly lastName: string;
  readonly userType: UserType;
}

/** Validation errors by field. */
export type FieldProblems = Readonly<Record<string, readonly [string]>>;

export type Checked<T> =
  | { readonly ok: true; readonly value: T }
  | { readonly ok: false; readonly problems: FieldProblems };

/** The user types open to sign-up. Only an operator on the machine can create an admin. */
const openTypes: readonly unknown[] = ['customer', 'employee'];

export function checkRegistration(body: unknown): Checked<Registration> {
  const given = fieldsOf(body);
  const problems: Record<string, [string]> = {};
  const text = (name: string, lengthMax: number): string => {
    const typed = given[name];
    const value = typeof typed === 'string' && name !== 'password' ? trimmedName(typed) : typed;
    const problem = textProblem(value, lengthMax);
    if (problem !== undefined) problems[name] = [problem];
    return problem === undefined ? normalized(value as string) : '';
  };
  const typeField = given.user_type === undefined && given.type !== undefined ? 'type' : 'user_type';
  const userType = given[typeField] ?? 'customer';
  if (!openTypes.includes(userType)) {
    const shown = typeof userType === 'string' ? `"${userType.slice(0, 32)}"` : 'This';
    problems[typeField] = [`${shown} is not a valid choice: customer or employee.`];
  }
  const value: Registration = {
    username: text('username', limits.usernameLengthMax),
    password: text('password', limits.passwordLengthMax),
    firstName: text('first_name', limits.nameLengthMax),
    lastName: text('last_name', limits.nameLengthMax),
    userType: userType as UserType,
  };
  return Object.keys(problems).length === 0 ? { ok: true, value } : { ok: false, problems };
}

export function checkPassword(name: string, given: unknown): Checked<string> {
  const problem = textProblem(given, limits.passwordLengthMax);
  if (problem !== undefined) return { ok: false, problems: { [name]: [problem] } };
  return { ok: true, value: normalized(given as string) };
}

export function fieldsOf(body: unknown): Readonly<Record<string, unknown>> {
  return typeof body === 'object' && body !== null && !Array.isArray(body)
    ? (body as Readonly<Record<string, unknown>>)
    : {};
}

/** Keyboards write `é` in one character or two. */
export function normalized(text: string): string {
  return text.normalize('NFC');
}

/**
 * Maps usernames that people read as the same name to one key: case, white space, invisible characters and
 * compatibility forms (such as full-width letters) do not count. Keys are stored, so a change needs a
 * migration that clears them.
 */
export function usernameKey(username: string): string {
  const visible = username.replace(/\p{Default_Ignorable_Code_Point}/gu, '').normalize('NFKC');
  // The round trip through upper case folds ß and final sigma. Turkish İ leaves a combining dot behind.
  const folded = visible.toLowerCase().toUpperCase().toLowerCase().replaceAll('i\u0307', 'i');
  return folded.normalize('NFKC').replace(/\s+/g, ' ').trim();
}

/** A name made of invisible characters counts as blank. */
const trimmedName = (name: string): string => (usernameKey(name) === '' ? '' : name.trim());

function textProblem(given: unknown, lengthMax: number): string | undefined {
  if (given === undefined || given === null) return 'This field is required.';
  if (typeof given !== 'string') return 'This must be a text.';
  if (given.trim() === '') return 'This field may not be blank.';
  // Databases cannot store a lone surrogate or NUL as text.
  if (!given.isWellFormed() || /\p{Cc}/u.test(given)) return 'Control characters are not allowed.';
  if ([...normalized(given)].length <= lengthMax) return undefined;
  return `Ensure this field has no more than ${lengthMax} characters.`;
}
