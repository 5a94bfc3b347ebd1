import { InvalidInput } from 'holdfast/client';
import {
  type ComponentProps,
  createContext,
  type FormEvent,
  type ReactNode,
  use,
  useId,
  useState,
} from 'react';
import { userFacingErrorMessageOf } from './session/problems.ts';

interface FormState {
  readonly isBusy: boolean;
  /** Why the server rejected the form. */
  readonly problem?: string;
  readonly fields?: InvalidInput['fields'];
}

const State = createContext<FormState>({ isBusy: false });

interface FormProps {
  readonly send: (fields: Readonly<Record<string, string>>) => Promise<void>;
  readonly children: ReactNode;
}

/** A rejected form keeps its input and shows the errors. An accepted one is cleared. */
export function Form({ send, children }: FormProps) {
  const [isBusy, setBusy] = useState(false);
  const [errors, setErrors] = useState<Omit<FormState, 'isBusy'>>({});
  const submit = async (event: FormEvent<HTMLFormElement>): Promise<void> => {
    event.preventDefault();
    if (isBusy) return;
    const form = event.currentTarget;
    setBusy(true);
    setErrors({});
    try {
      await send(Object.fromEntries(new FormData(form)) as Record<string, string>);
      form.reset();
    } catch (error) {
      const fields = error instanceof InvalidInput ? error.fields : [];
      const first = form.elements.namedItem(fields[0]?.field ?? '') as HTMLElement | null;
      setErrors({
        fields,
        problem: first ? 'Please correct the marked fields.' : userFacingErrorMessageOf(error),
      });
      first?.focus();
    } finally {
      setBusy(false);
    }
  };
  return (
    <State value={{ isBusy, ...errors }}>
      <form onSubmit={submit}>{children}</form>
    </State>
  );
}

interface FieldProps extends ComponentProps<'input'> {
  readonly name: string;
  readonly label: string;
}

export function FormField({ label, ...input }: FieldProps) {
  const id = useId();
  const problem = use(State).fields?.find(({ field }) => field === input.name)?.message;
  return (
    <div className="field">
      <label htmlFor={id}>{label}</label>
      <input
        required
        {...input}
        id={id}
        aria-invalid={problem !== undefined || undefined}
        aria-describedby={problem === undefined ? undefined : `${id}-problem`}
      />
      {problem !== undefined && (
        <p className="problem" id={`${id}-problem`}>
          {problem}
        </p>
      )}
    </div>
  );
}

/** The submit button, with the form-level error above it. */
export function SubmitButton({ children }: { readonly children: string }) {
  const { isBusy, problem } = use(State);
  return (
    <>
      <ErrorMessage>{problem}</ErrorMessage>
      <button type="submit" className="main" aria-disabled={isBusy} data-busy={isBusy || undefined}>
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
