import { defineApi } from 'holdfast';
import { z } from 'zod';
import { accessOperations, SessionBody as Session } from './access.ts';
import { ChangePasswordInput, Credential, FieldProblems, SignUpInput } from './account-forms.ts';
import { reports } from './problems.ts';
import { withRepeatedWrites } from './repeated-writes.ts';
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

const Given = z.string().min(1, 'Both user_id and new_rating are required.');
const notNumber = 'Rating must be a valid number.';
const outOfRange = 'Rating must be between 0 and 5.';
const Rating = Given.trim()
  .regex(/^[+-]?(\d+\.?\d*|\.\d+)$/, notNumber)
  .transform(Number)
  .pipe(z.number(notNumber).min(0, outOfRange).max(5, outOfRange));

const Person = FirstAndLastNameSchema.extend({ user_type: z.enum(['customer', 'employee', 'admin']) });
const Barber = z.object({
  id: z.int(),
  ...FirstAndLastNameSchema.shape,
  rating: z.string().describe('Such as "4.5", and "0.0" until the first rating.'),
});
export type Barber = z.infer<typeof Barber>;

const barbers = { input: listQuerySchema('user'), output: z.array(Barber) };
const invalid = { invalid: { status: 400, data: FieldProblems } } as const;
const wrong = { wrong: { status: 400 } } as const;

export const AuthenApi = defineApi(
  'authen',
  withRepeatedWrites({
    signUp: {
      http: 'POST /authen/signup',
      status: 201,
      input: SignUpInput,
      output: ErrorDetailBody.pick({ detail: true }),
      errors: { taken: { status: 400 }, ...invalid },
    },
    signIn: {
      http: 'POST /authen/signin',
      input: z.object({ username: Credential, password: Credential }, reports('wrong_credentials')),
      output: Session,
      errors: wrong,
    },
    refresh: { http: 'POST /authen/refresh', auth: 'required', output: Session },
    changePassword: {
      http: 'POST /authen/password',
      auth: 'required',
      input: ChangePasswordInput,
      errors: { ...wrong, ...invalid },
    },
    signOut: { http: 'POST /authen/signout', auth: 'required' },
    account: { http: 'GET /authen/account', auth: 'required', output: z.object({ username: z.string() }) },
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
    ...accessOperations,
    status: statusEndpointDefinition,
    sleep: { http: 'GET /utilities/sleepy', status: 202, abortable: true, output: MessageBody },
    keys: {
      http: 'GET /.well-known/jwks.json',
      output: z.object({ keys: z.array(z.unknown()).readonly() }),
    },
  }),
  // An error has a `detail` message or, for an invalid form, a list of problems for each field.
  { prefix: '/authen', errorBody: z.union([ErrorDetailBody, z.record(z.string(), z.array(z.string()))]) },
);
