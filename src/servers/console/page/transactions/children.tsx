import type { ChildrenProgress, TransactionDetails } from '../../../../application/transactions/index.ts';
import { Link } from '../parts/link.tsx';

interface TreeProps {
  readonly saga: TransactionDetails;
  readonly service: string;
}

export const sagaPagePathOf = (service: string, id: string): string =>
  `/transactions?${new URLSearchParams({ service, id })}`;

/**
 * Shows the progress of each saga step that has child sagas, and recursively lists some of those child sagas.
 */
export function ChildSagaTree({ saga, service }: TreeProps) {
  return saga.steps.map(
    ({ name, children }) =>
      children && <StepChildren key={name} step={name} progress={children} service={service} />,
  );
}

function StepChildren(props: {
  readonly step: string;
  readonly progress: ChildrenProgress;
  readonly service: string;
}) {
  const { step, progress, service } = props;
  const { total, committed, failed, active, compensated, shown } = progress;

  return (
    <div className="children">
      <p>
        <strong>{step}</strong> <progress aria-label={step} max={total} value={committed + failed} />{' '}
        {committed} of {total} committed, {active} active, {failed} failed, {compensated} compensated
      </p>
      <ul>
        {shown.map((child) => (
          <li key={child.id}>
            <Link to={sagaPagePathOf(service, child.id)}>
              {child.name} #{child.parent?.position}
            </Link>{' '}
            {child.state}. {child.cause}
            <ChildSagaTree saga={child} service={service} />
          </li>
        ))}
        {shown.length < total && <li>and {total - shown.length} more</li>}
      </ul>
    </div>
  );
}
