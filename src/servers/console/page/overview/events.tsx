import type { ChartAnnotation } from '../../wire.ts';
import { formatTimeOfDay } from '../parts/format.ts';
import { Link } from '../parts/link.tsx';

/** Lists actions, injected faults and crashes, latest first. */
export function ChartAnnotationList({
  marks,
  atMs,
}: {
  readonly marks: readonly ChartAnnotation[];
  readonly atMs: number;
}) {
  const past = marks.filter((mark) => mark.atMs <= atMs).toSorted((a, b) => b.atMs - a.atMs);
  return (
    <section className="events" aria-labelledby="events">
      <h2 id="events">Events</h2>
      {past.length === 0 ? (
        <p>
          No operator actions, injected faults or crashes in the last 15 minutes.{' '}
          <Link to="/drills">Run a drill</Link> to inject a fault.
        </p>
      ) : (
        <ol>
          {past.slice(0, 12).map((mark) => (
            <li key={`${mark.atMs} ${mark.text}`} data-kind={mark.kind}>
              <time>{formatTimeOfDay(mark.atMs)}</time> {mark.text}
            </li>
          ))}
        </ol>
      )}
    </section>
  );
}
