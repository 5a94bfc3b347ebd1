import type { TransactionDetails } from '../../../../application/transactions/index.ts';
import type { ListedTransaction, TransactionList } from '../../transactions.ts';
import { postConsoleAction } from '../live/act.ts';
import { usePolledConsoleFetch } from '../live/use-response.ts';
import { ActionButton } from '../parts/action-button.tsx';
import { formatDateAndTime } from '../parts/format.ts';
import { EmptyState, Heading } from '../parts/heading.tsx';
import { Link } from '../parts/link.tsx';
import { ScrollableTable } from '../parts/table.tsx';
import { UnknownServices } from '../parts/unknown-services.tsx';
import { navigateToPath, useUrlSearchParams, withQueryParameter } from '../place.ts';
import { ChildSagaTree, sagaPagePathOf } from './children.tsx';
import { HeldLocksView } from './held-locks.tsx';
import { ResolveTransactionForm } from './resolve.tsx';

const states = ['stuck', 'running', 'waiting', 'compensating', 'committed', 'aborted', 'abandoned'];

/**
 * Only locks older than this are shown, because a healthy transaction releases its locks within milliseconds.
 */
const lockAgeMsMin = 3_000;

/** The transactions of all coordinators, stuck ones first, and the steps of the chosen one. */
export function TransactionsScreen() {
  const query = useUrlSearchParams();
  const state = query.get('state') ?? '';
  const id = query.get('id');
  const service = query.get('service');
  const { data, trouble } = usePolledConsoleFetch<TransactionList>(
    `/api/transactions?${new URLSearchParams({ state })}`,
  );
  const problems = data?.problems ?? {};
  const isComplete = Object.keys(problems).length === 0;
  return (
    <>
      <Heading title="Transactions">
        <label>
          State{' '}
          <select
            value={state}
            onChange={({ target }) => navigateToPath(withQueryParameter('state', target.value))}
          >
            <option value="">all</option>
            {states.map((each) => (
              <option key={each}>{each}</option>
            ))}
          </select>
        </label>
      </Heading>
      {id !== null && service !== null && <Chosen key={id} id={id} service={service} />}
      {trouble !== undefined && <EmptyState title={trouble} />}
      <UnknownServices problems={problems} subject="transactions and locks" />
      {data?.locks
        .filter(({ sinceMs }) => Date.now() - sinceMs > lockAgeMsMin)
        .map((held) => (
          <HeldLocksView key={`${held.service} ${held.id}`} {...held} />
        ))}
      {data?.transactions.length === 0 && (
        <EmptyState title={isComplete ? 'No transactions match.' : 'No known transactions match.'} />
      )}
      {data !== undefined && data.transactions.length > 0 && <List transactions={data.transactions} />}
    </>
  );
}

function List({ transactions }: Pick<TransactionList, 'transactions'>) {
  const query = useUrlSearchParams();
  const filter = query.get('state') ?? '';
  return (
    <ScrollableTable
      className="transactions"
      aria-label="Transactions"
      columns={['Transaction', 'State', 'Kind', 'Coordinator', 'Started', 'Step']}
    >
      {transactions.map(({ id, name, state, kind, service, createdMs, steps }) => (
        <tr key={id} data-chosen={id === query.get('id') || undefined}>
          <th scope="row">
            <Link to={`/transactions?${new URLSearchParams({ state: filter, service, id })}`}>
              {name} {id.slice(0, 8)}
            </Link>
          </th>
          <td data-bad={state === 'stuck' || undefined}>{state}</td>
          <td>{kind}</td>
          <td>{service}</td>
          <td>{formatDateAndTime(createdMs)}</td>
          <td>
            {steps.find((step) => /^(running|waiting|compensating|prepared)$/.test(step.state))?.name ??
              '–'}
          </td>
        </tr>
      ))}
    </ScrollableTable>
  );
}

function skipLabelOf({ kind, decision, skippable }: TransactionDetails): string {
  if (kind === '2pc') return `Skip the commit at ${skippable}`;
  return decision === 'abort' ? `Skip the compensation of ${skippable}` : `Skip ${skippable}`;
}

function Resolutions({ details, path }: { readonly details: TransactionDetails; readonly path: string }) {
  const { skippable: step, mayAbort, resolutions = [] } = details;
  const decide = (action: string) => (reason: string) =>
    postConsoleAction(`${path}/${action}`, { step, reason }, 'The decision is recorded.');
  const choices = [{ label: skipLabelOf(details), decide: decide('skip') }];
  if (mayAbort) choices.push({ label: `Abort: ${step} had no effect`, decide: decide('abort') });
  return (
    <>
      {resolutions.map(({ action, step, reason, atMs }) => (
        <p key={`${action} ${step}`}>
          An operator chose {action} for {step} at {formatDateAndTime(atMs)}: {reason}
        </p>
      ))}
      {step !== undefined && <ResolveTransactionForm choices={choices} />}
    </>
  );
}

function Chosen({ id, service }: Pick<ListedTransaction, 'id' | 'service'>) {
  const path = `/api/transactions/${encodeURIComponent(service)}/${encodeURIComponent(id)}`;
  const { data, trouble } = usePolledConsoleFetch<TransactionDetails>(path);
  if (data === undefined) return trouble === undefined ? null : <EmptyState title={trouble} />;
  const { name, state, decision, cause, nextMs, traceId, mayCancel, mayRetry, steps } = data;
  const act = (action: string, text: string) => () => postConsoleAction(`${path}/${action}`, {}, text);
  return (
    <section className="transaction" aria-label="Selected transaction">
      <h2>
        {name} <code>{id}</code>
      </h2>
      <p>
        State: {state}
        {state === 'stuck' && decision !== undefined && ` after the decision to ${decision}`}. {cause}{' '}
        {nextMs !== undefined && `Resumes at ${formatDateAndTime(nextMs)}. `}
        {traceId !== undefined && <Link to={`/requests/${traceId}`}>View trace</Link>}{' '}
        {data.parent !== undefined && <Link to={sagaPagePathOf(service, data.parent.id)}>View parent</Link>}
      </p>
      <p className="actions">
        <ActionButton disabled={!mayRetry} run={act('retry', `Retrying ${name}.`)}>
          Retry now
        </ActionButton>
        <ActionButton disabled={!mayCancel} run={act('cancel', `Cancelling ${name}.`)}>
          Cancel and compensate
        </ActionButton>
      </p>
      <Resolutions details={data} path={path} />
      <ScrollableTable
        className="transactions"
        aria-label="Steps"
        columns={['Step', 'State', 'Attempts', 'Compensations', 'Last error']}
      >
        {steps.map((step) => (
          <tr key={step.name}>
            <th scope="row">{step.name}</th>
            <td>{step.state}</td>
            <td>{step.attempts}</td>
            <td>{step.compensationAttempts ?? '–'}</td>
            <td>{step.error ?? '–'}</td>
          </tr>
        ))}
      </ScrollableTable>
      <ChildSagaTree saga={data} service={service} />
    </section>
  );
}
