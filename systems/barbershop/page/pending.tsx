import { Notice } from './notice.tsx';
import type { Loaded } from './use-loaded.ts';

/** Stands in for something that is not loaded yet. */
export function Pending({ what, loaded }: { readonly what: string; readonly loaded: Loaded<unknown> }) {
  if (!loaded.hasFailed) return <Notice waits>Loading {what} …</Notice>;
  return (
    <Notice>
      <p>Could not load {what}.</p>
      <button type="button" onClick={loaded.reload}>
        Try again
      </button>
    </Notice>
  );
}
