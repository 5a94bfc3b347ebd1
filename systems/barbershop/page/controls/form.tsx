import { InvalidInput } from 'holdfast/client';
import {
  type ComponentProps,
  createContext,
  type FormEvent,
  type MouseEvent,
  type ReactNode,
  use,
  useId,
  useState,
} from 'react';
import { problemMessage, t } from '../foundation/language.ts';
import { userFacingErrorMessageOf } from '../foundation/problems.ts';

interface FormState {
  readonly isBusy: boolean;
  /** Why the server rejected the form. */
  readonly problem?: string;
  readonly fields?: InvalidInput['fields'];
}

const State = createContext<FormState>({ isBusy: false });

export type FormValues = Readonly<Record<string, string>>;

interface FormProps {
  /** For a form that edits something: it keeps its input, and shows this text once that is saved. */
  readonly savedText?: string;
  readonly send: (fields: FormValues) => Promise<unknown>;
  readonly children: ReactNode;
}

/** A rejected form keeps its input and shows the errors. An accepted one is cleared. */
export function Form({ send, savedText, children }: FormProps) {
  const [isBusy, setBusy] = useState(false);
  const [isSaved, setSaved] = useState(false);
  const [errors, setErrors] = useState<Omit<FormState, 'isBusy'>>({});
  const submit = async (event: FormEvent<HTMLFormElement>): Promise<void> => {
    event.preventDefault();
    if (isBusy) return;
    const form = event.currentTarget;
    setBusy(true);
    setErrors({});
    setSaved(false);
    try {
      await send(Object.fromEntries(new FormData(form)) as Record<string, string>);
      if (savedText === undefined) form.reset();
      setSaved(true);
    } catch (error) {
      const fields = error instanceof InvalidInput ? error.fields : [];
      const first = form.elements.namedItem(fields[0]?.field ?? '') as HTMLElement | null;
      setErrors({
        fields,
        problem:
          first instanceof HTMLInputElement
            ? t('Please correct the marked fields.')
            : userFacingErrorMessageOf(error),
      });
      first?.focus();
    } finally {
      setBusy(false);
    }
  };
  return (
    <State value={{ isBusy, ...errors }}>
      <form onSubmit={submit} onInput={() => setSaved(false)}>
        {children}
        {savedText !== undefined && (
          <p role="status" className="banner">
            {isSaved && savedText}
          </p>
        )}
      </form>
    </State>
  );
}

interface FieldProps extends ComponentProps<'input'> {
  readonly name: string;
  readonly label: string;
  readonly hint?: string | undefined;
}

export function FormField({ label, hint, ...input }: FieldProps) {
  const id = useId();
  const problem = use(State).fields?.find(({ field }) => field === input.name);
  return (
    <div className="field">
      <label htmlFor={id}>{label}</label>
      <input
        required
        {...input}
        id={id}
        aria-invalid={problem !== undefined || undefined}
        aria-describedby={problem === undefined ? hint && `${id}-hint` : `${id}-problem`}
      />
      {hint !== undefined && problem === undefined && <small id={`${id}-hint`}>{hint}</small>}
      {problem !== undefined && (
        <p className="problem" id={`${id}-problem`}>
          {problemMessage(problem.message, problem.details)}
        </p>
      )}
    </div>
  );
}

/** For `readTypedPrice`. A number field would drop the comma of "24,50" in English, and store 2450. */
export const PriceField = ({ currency, ...input }: Partial<FieldProps> & { readonly currency: string }) => (
  <FormField name="price" {...input} label={t('Price ({currency})', { currency })} inputMode="decimal" />
);

export const CancelReasonField = () => (
  <FormField label={t('Message to the customer (optional)')} name="cancel_reason" required={false} />
);

interface SelectProps extends ComponentProps<'select'> {
  readonly label: string;
  readonly options: readonly (readonly [value: string | number, text: string])[];
}

export function SelectField({ label, options, ...select }: SelectProps) {
  const id = useId();
  return (
    <div className="field">
      <label htmlFor={id}>{label}</label>
      <select {...select} id={id}>
        {options.map(([value, text]) => (
          <option key={value} value={value}>
            {text}
          </option>
        ))}
      </select>
    </div>
  );
}

export function TextArea({ label, ...area }: ComponentProps<'textarea'> & { readonly label: string }) {
  const id = useId();
  return (
    <div className="field">
      <label htmlFor={id}>{label}</label>
      <textarea {...area} id={id} />
    </div>
  );
}

export const Checkbox = ({ children, ...input }: ComponentProps<'input'>) => (
  <label className="check">
    <input type="checkbox" {...input} /> <span>{children}</span>
  </label>
);

/** The second click of a double click would answer a question that the first has only just raised. */
function ignoreSecondClick(event: MouseEvent): void {
  if (event.detail > 1) event.preventDefault();
}

/** The submit button, with the form-level error above it. */
export function SubmitButton({ children }: { readonly children: string }) {
  const { isBusy, problem } = use(State);
  return (
    <>
      <ErrorMessage>{problem}</ErrorMessage>
      <button
        type="submit"
        className="main"
        aria-disabled={isBusy}
        data-busy={isBusy || undefined}
        onClick={ignoreSecondClick}
      >
        {children}
      </button>
    </>
  );
}

/**
 * An ARIA live region for an error message. It is rendered even while empty, so that screen readers announce
 * text that appears in it.
 */
export const ErrorMessage = ({ children }: { readonly children: ReactNode }) => (
  <p className="problem" role="alert">
    {children}
  </p>
);
