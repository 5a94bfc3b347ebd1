import { type ComponentType, lazy, Suspense } from 'react';
import { LoadingPlaceholder } from './notice.tsx';

/** An upgrade of the shop removes the files that an open page knows, so trying again reloads it. */
const LoadFailure = () => (
  <div className="sheet">
    <LoadingPlaceholder loaded={{ value: undefined, hasFailed: true, reload: () => location.reload() }} />
  </div>
);

/** A component whose code is loaded when it is first shown, which keeps the booking page small. */
export function lazyComponent<Props extends object>(
  load: () => Promise<ComponentType<Props>>,
): ComponentType<Props> {
  const Loaded = lazy(async () => ({ default: await load().catch(() => LoadFailure) }));
  return (props) => (
    <Suspense>
      <Loaded {...props} />
    </Suspense>
  );
}
