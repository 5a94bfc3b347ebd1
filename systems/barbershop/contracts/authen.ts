import { defineApi } from 'holdfast';
import { z } from 'zod';
import { canonicalUsername } from '../authen/core/fields.ts';
import { limits } from '../authen/limits.ts';
import {
  ErrorDetailBody,
  FirstAndLastNameSchema,
  IdParameter,
  listQuerySchema,
  MessageBody,
  notFoundErrorSpec,
  parseId,
  statusEndpointDefinition,
  Timestamp,
  urlParameterSchema,
} from './schemas.ts';

/**
 * Wraps the schema of a form. A body that is not an object counts as empty. `type` is the older name of
 * `user_type`.
 */
const form = <Fields extends z.ZodObject>(fields: Fields) =>
  z.preprocess((body: z.input<Fields>) => {
    const given = { ...Object(body) };
    return given.user_type === undefined ? given : { ...given, type: undefined };
  }, fields);

/** A field reports only its first problem. */
const problem = (error: string) => ({ error, abort: true });
const Text = z.string({
  error: ({ input }) => (input == null ? 'This field is required.' : 'This must be a text.'),
});
/** A name made of invisible characters counts as blank. */
const Name = Text.overwrite((name) => (canonicalUsername(name) === '' ? '' : name.trim()));
const field = (text: z.ZodString, lengthMax: number) =>
  text
    .normalize('NFC')
    .regex(/\S/, problem('This field may not be blank.'))
    // Databases cannot store a lone surrogate or NUL as text.
    .refine((value) => !/[\p{Cc}\p{Cs}]/u.test(value), problem('Control characters are not allowed.'))
    .refine((value) => [...value].length <= lengthMax, {
      error: `Ensure this field has no more than ${lengthMax} characters.`,
    })
    .meta({ maxLength: lengthMax });
const NewPassword = field(Text, limits.passwordLengthMax);

/** The user types that can sign up. Only an operator can create an admin. */
const OpenType = z.enum(['customer', 'employee'], {
  error({ input }) {
    const shown = typeof input === 'string' ? `"${input.slice(0, 32)}"` : 'This';
    return `${shown} is not a valid choice: customer or employee.`;
  },
});

export const invalidCredentialsMessage = 'Invalid credentials.';
const Credential = z
  .string(invalidCredentialsMessage)
  .refine((text) => !/[\0\p{Cs}]/u.test(text), invalidCredentialsMessage);

const Given = z.string().min(1, 'Both user_id and new_rating are required.');
const notNumber = 'Rating must be a valid number.';
const outOfRange = 'Rating must be between 0 and 5.';
const Rating = Given.trim()
  .regex(/^[+-]?(\d+\.?\d*|\.\d+)$/, notNumber)
  .transform(Number)
  .pipe(z.number(notNumber).min(0, outOfRange).max(5, outOfRange));

const Session = z.object({ user_id: z.int(), token: z.string() });
const Person = FirstAndLastNameSchema.extend({ user_type: z.enum(['customer', 'employee', 'admin']) });
const Barber = z.object({
  id: z.int(),
  ...FirstAndLastNameSchema.shape,
  rating: z.string().describe('Such as "4.5", and "0.0" until the first rating.'),
});
export type Barber = z.infer<typeof Barber>;

const barbers = { input: listQuerySchema('user'), output: z.array(Barber) };
const wrong = { wrong: { status: 400 } } as const;

export const AuthenApi = defineApi(
  'authen',
  {
    signUp: {
      http: 'POST /authen/signup',
      status: 201,
      input: form(
        z.object({
          username: field(Name, limits.usernameLengthMax),
          password: NewPassword,
          first_name: field(Name, limits.nameLengthMax),
          last_name: field(Name, limits.nameLengthMax),
          user_type: OpenType.nullish(),
          type: OpenType.nullish(),
        }),
      ),
      output: ErrorDetailBody,
      errors: { taken: { status: 400 } },
    },
    signIn: {
      http: 'POST /authen/signin',
      input: z.object({ username: Credential, password: Credential }, invalidCredentialsMessage),
      output: Session,
      errors: wrong,
    },
    refresh: { http: 'POST /authen/refresh', auth: 'required', output: Session },
    changePassword: {
      http: 'POST /authen/password',
      auth: 'required',
      input: form(z.object({ password: Credential.catch(''), new_password: NewPassword })),
      errors: wrong,
    },
    signOut: { http: 'POST /authen/signout', auth: 'required' },
    deletions: {
      http: 'GET /authen/deletions',
      auth: 'required',
      output: z.array(z.object({ transaction_id: z.string(), erases_at: Timestamp })),
    },
    barbers: { http: 'GET /users/list/employee', ...barbers },
    barbersAlias: { http: 'GET /list/employee', ...barbers },
    users: {
      http: 'GET /users/list/all',
      auth: 'required',
      input: listQuerySchema('user'),
      output: z.array(Barber.extend({ ...Person.shape, username: z.string() })),
    },
    rate: {
      http: 'PATCH /users/patch/rating',
      auth: 'required',
      inputIn: 'query',
      input: z.object({
        user_id: urlParameterSchema(Given.transform(parseId)),
        new_rating: urlParameterSchema(Rating),
      }),
      output: MessageBody.extend({ new_rating: z.number() }),
      errors: { ...notFoundErrorSpec, refused: { status: 403 } },
    },
    remove: {
      http: 'DELETE /users/delete/:id',
      auth: 'required',
      input: IdParameter,
      errors: notFoundErrorSpec,
    },
    check: {
      http: 'GET /utilities/check',
      auth: 'required',
      input: z.object({
        user_id: urlParameterSchema(
          z.string().min(1, 'user_id to check was not provided.').transform(parseId),
        ),
      }),
      output: Person,
      errors: { not_found: { status: 400 } },
    },
    status: statusEndpointDefinition,
    sleep: { http: 'GET /utilities/sleepy', status: 202, abortable: true, output: MessageBody },
    keys: {
      http: 'GET /.well-known/jwks.json',
      output: z.object({ keys: z.array(z.unknown()).readonly() }),
    },
  },
  // An error has a `detail` message or, for an invalid form, a list of problems for each field.
  { prefix: '/authen', errorBody: z.union([ErrorDetailBody, z.record(z.string(), z.array(z.string()))]) },
);
