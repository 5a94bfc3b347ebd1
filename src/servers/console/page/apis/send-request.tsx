import { useState } from 'react';
import type { OperationSummary } from '../../../../application/api/index.ts';
import type { ApiFormRequest, ApiFormResponse } from '../../sending.ts';
import { fetchConsoleApi } from '../live/request.ts';
import { Link } from '../parts/link.tsx';
import { formFieldsFromSchema, type InputFormField, inputFromForm, parseHeaderLines } from './fields.ts';

interface SendRequestProps {
  readonly service: string;
  readonly operations: readonly OperationSummary[];
}

/** A form, generated from an operation's input schema, that sends a request to the service. */
export function SendRequestForm({ service, operations }: SendRequestProps) {
  const [name, setName] = useState<string>();
  const sendable = operations.filter((each) => each.request !== undefined);
  const operation = sendable.find((each) => each.name === name) ?? sendable[0];
  if (operation === undefined) return null;
  return (
    <details className="sending">
      <summary>Send a request to {service}</summary>
      <label>
        <span>Operation</span>
        <select value={operation.name} onChange={({ target }) => setName(target.value)}>
          {sendable.map((each) => (
            <option key={each.name} value={each.name}>
              {each.name} ({each.method} {each.path})
            </option>
          ))}
        </select>
      </label>
      <Form key={operation.name} service={service} operation={operation} />
    </details>
  );
}

function Form({ service, operation }: { readonly service: string; readonly operation: OperationSummary }) {
  const [outcome, setOutcome] = useState<ApiFormResponse | Error | 'sending'>();
  const fields = formFieldsFromSchema(operation.request?.input);
  const send = async (data: FormData): Promise<ApiFormResponse> => {
    const body: ApiFormRequest = {
      input: inputFromForm(fields, data.getAll('field').map(String)),
      user: String(data.get('user') ?? ''),
      headers: parseHeaderLines(String(data.get('headers'))),
    };
    return fetchConsoleApi(`/api/contracts/${service}/${operation.name}`, body);
  };
  return (
    <>
      <form
        onSubmit={(event) => {
          event.preventDefault();
          setOutcome('sending');
          send(new FormData(event.currentTarget)).then(setOutcome, setOutcome);
        }}
      >
        {fields.map((field) => (
          <Control key={field.name ?? ''} {...field} />
        ))}
        {operation.auth !== 'none' && (
          <label>
            <span>User id</span>
            <input name="user" />
          </label>
        )}
        <label>
          <span>Headers</span>
          <textarea name="headers" rows={1} placeholder="name: value" />
        </label>
        <button type="submit" disabled={outcome === 'sending'}>
          Send
        </button>
      </form>
      <div role="status">
        {outcome instanceof Error && <p className="refused">{outcome.message}</p>}
        {typeof outcome === 'object' && 'status' in outcome && <Response {...outcome} />}
      </div>
    </>
  );
}

function Control({ name = 'input', isRequired, type, choices, hint }: InputFormField) {
  const Text = /string|number|integer/.test(type) ? 'input' : 'textarea';
  return (
    // biome-ignore lint/a11y/noLabelWithoutControl: either branch is a control.
    <label>
      <span>
        {name} <small>{isRequired ? type : `${type}, optional`}</small>
      </span>
      {choices === undefined ? (
        <Text name="field" placeholder={hint} />
      ) : (
        <select name="field">
          {[...(isRequired ? [] : ['']), ...choices].map((choice) => (
            <option key={choice}>{choice}</option>
          ))}
        </select>
      )}
    </label>
  );
}

function Response({ status, instance, headers, body, isCut, traceId }: ApiFormResponse) {
  const lines = Object.entries(headers).flatMap(([name, all]) =>
    [all].flat().map((each) => `${name}: ${each}`),
  );
  return (
    <>
      <p>
        <strong className={status >= 400 ? 'wrong' : undefined}>{status}</strong> from {instance}
        {isCut && ', cut off'}. <Link to={`/requests/${traceId}`}>View trace</Link>
      </p>
      <pre>{`${lines.join('\n')}\n\n${indented(body)}`.trim()}</pre>
    </>
  );
}

function indented(text: string): string {
  try {
    return JSON.stringify(JSON.parse(text), undefined, 2);
  } catch {
    return text;
  }
}
