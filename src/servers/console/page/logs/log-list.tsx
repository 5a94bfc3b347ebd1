import { memo } from 'react';
import { formatTimeOfDay } from '../parts/format.ts';
import { Link } from '../parts/link.tsx';
import { telemetrySourceLabelOf } from '../parts/sender.ts';
import type { KeyedLogLine } from './use-lines.ts';

interface LogListProps {
  readonly lines: readonly KeyedLogLine[];
  /** Called when the user expands a line, which should then stay in place. */
  readonly onRead?: () => void;
}

export function LogList({ lines, onRead }: LogListProps) {
  return (
    <ol className="lines">
      {lines.map((line) => (
        <LogLine key={line.key} line={line} onRead={onRead} />
      ))}
    </ol>
  );
}

const LogLine = memo(
  function LogLine({
    line,
    onRead,
  }: {
    readonly line: KeyedLogLine;
    readonly onRead: (() => void) | undefined;
  }) {
    const { timeMs, level, body, traceId, fields } = line;
    return (
      <li data-level={level}>
        <details onToggle={({ currentTarget }) => currentTarget.open && onRead?.()}>
          <summary>
            <time>{`${formatTimeOfDay(timeMs)}.${String(Math.floor(timeMs) % 1_000).padStart(3, '0')}`}</time>
            <b>{level}</b>
            <span className="who">{telemetrySourceLabelOf(line)}</span>
            {/* The stack is shown below, with its line breaks. */}
            <code>{body.replace(/ stack="(?:[^"\\]|\\.)*"$/, '')}</code>
          </summary>
          <dl>
            {Object.entries(fields).map(([name, value]) => (
              <div key={name}>
                <dt>{name}</dt>
                <dd>{typeof value === 'string' ? value : JSON.stringify(value)}</dd>
              </div>
            ))}
          </dl>
          {traceId !== undefined && <Link to={`/requests/${traceId}`}>View trace</Link>}
        </details>
      </li>
    );
  },
  (before, after) => before.line === after.line,
);
