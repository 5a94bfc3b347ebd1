import { z } from 'zod';
import { accountLimits } from './limits.ts';
import { type ProblemCode, reports } from './problems.ts';
import { canonicalUsername } from './usernames.ts';

export const ShopMode = z.enum(['open', 'managed']);
export type ShopMode = z.infer<typeof ShopMode>;

/**
 * Wraps the schema of a form. A body that is not an object counts as empty. `type` is the older name of
 * `user_type`.
 */
const form = <Fields extends z.ZodObject>(fields: Fields) =>
  z.preprocess((body: z.input<Fields>) => {
    const given: Record<string, unknown> = { ...body };
    return given.user_type === undefined ? given : { ...given, type: undefined };
  }, fields);

/** A field reports only its first problem. */
const problem = (code: ProblemCode) => ({ ...reports(code), abort: true });
const Text = z.string({
  error: (issue) => reports(issue.input == null ? 'required' : 'not_text').error(issue),
});
/** A name made of invisible characters counts as blank. */
const Name = Text.overwrite((name) => (canonicalUsername(name) === '' ? '' : name.trim()));
const field = (text: z.ZodString, lengthMax: number) =>
  text
    .normalize('NFC')
    .regex(/\S/, problem('blank'))
    // Databases cannot store a lone surrogate or NUL as text.
    .refine((value) => !/[\p{Cc}\p{Cs}]/u.test(value), problem('control_characters'))
    .refine((value) => [...value].length <= lengthMax, reports('field_too_long', lengthMax))
    .meta({ maxLength: lengthMax });
const NewPassword = field(Text, accountLimits.passwordLengthMax);

/** The user types that can sign up. Only an operator can create an admin. */
const OpenType = z.enum(['customer', 'employee'], {
  error({ input }) {
    const shown = typeof input === 'string' ? `"${input.slice(0, 32)}"` : 'This';
    return `${shown} is not a valid choice: customer or employee.`;
  },
});

export const Credential = z
  .string(reports('wrong_credentials'))
  .refine((text) => !/[\0\p{Cs}]/u.test(text), reports('wrong_credentials'));

const LongPassword = NewPassword.refine(
  (text) => [...text].length >= accountLimits.managedPasswordLengthMin,
  reports('field_too_short', accountLimits.managedPasswordLengthMin),
);
const CustomerType = OpenType.refine(
  (type): boolean => type === 'customer',
  reports('invitation_required'),
);

function formsWith(nameLengthMax: number, Password: z.ZodString, UserType: typeof OpenType) {
  const account = z.object({
    username: field(Name, accountLimits.usernameLengthMax),
    password: Password,
    first_name: field(Name, nameLengthMax),
    last_name: field(Name, nameLengthMax),
  });
  return {
    account,
    signUp: form(account.extend({ user_type: UserType.nullish(), type: UserType.nullish() })),
    changePassword: form(z.object({ password: Credential.catch(''), new_password: Password })),
  };
}

export const accountForms = {
  open: formsWith(accountLimits.nameLengthMax, NewPassword, OpenType),
  managed: formsWith(accountLimits.managedNameLengthMax, LongPassword, CustomerType),
};

/**
 * Describes a form without checking it. Its rules depend on the shop's mode, and one response must list all
 * invalid fields, so the handler checks all of it.
 */
function checkedByHandler<Form extends z.ZodType>(schema: Form): z.ZodType<unknown, z.input<Form>> {
  const { $schema: _, ...description } = z.toJSONSchema(schema, { io: 'input' });
  return z.unknown().meta(description) as z.ZodType<unknown, z.input<Form>>;
}

const widestForms = formsWith(accountLimits.managedNameLengthMax, NewPassword, OpenType);
export const SignUpInput = checkedByHandler(widestForms.signUp);
export const ChangePasswordInput = widestForms.changePassword;

export const FieldProblems = z.array(
  z.object({ field: z.string(), message: z.string(), details: z.unknown().optional() }),
);
export const fieldProblemsOf = ({ issues }: z.ZodError): z.infer<typeof FieldProblems> =>
  issues.map((issue) => ({
    field: issue.path.join('.'),
    message: issue.message,
    ...('publicDetails' in issue && { details: issue.publicDetails }),
  }));
