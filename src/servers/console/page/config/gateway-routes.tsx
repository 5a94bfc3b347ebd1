import type { EffectiveRouteSettings, GatewayState } from '../../../gateway/state.ts';
import { formatDuration, formatTimeOfDay } from '../parts/format.ts';
import { ScrollableTable } from '../parts/table.tsx';
import { type DiffLine, lineDiff } from './line-diff.ts';

const columns = [
  'Route',
  'Service',
  'Token',
  'Rate limit',
  'Max attempts',
  'Attempt timeout',
  'Total timeout',
];

/** Shows the gateway's routes and the result of loading its config file. */
export function GatewayRoutes({ state: { routes, file } }: { readonly state: GatewayState }) {
  return (
    <>
      {file === null ? (
        <p className="scope">The routes come from the topology, and change only when it restarts.</p>
      ) : file.refused === null ? (
        <p className="scope">
          <span>
            All of <code>{file.file}</code> is active
            {file.sinceMs !== null && `, since ${formatTimeOfDay(file.sinceMs)}`}.
          </span>
        </p>
      ) : (
        <Refused inForce={file.inForce} refused={file.refused} />
      )}
      <section className="wide" aria-label="Active routes">
        <h2>Active routes</h2>
        <ScrollableTable className="routes" columns={columns}>
          {routes.map((route) => (
            <tr key={`${route.name} ${route.service}`}>
              <th scope="row">{route.name}</th>
              <td>{route.service}</td>
              <td>{route.auth === 'none' ? '–' : route.auth}</td>
              <td>{rateText(route.rateLimit)}</td>
              <td>{route.attemptsMax}</td>
              <td>{formatDuration(route.attemptTimeoutMs)}</td>
              <td>{formatDuration(route.timeoutMs)}</td>
            </tr>
          ))}
        </ScrollableTable>
      </section>
    </>
  );
}

function rateText(rate: EffectiveRouteSettings['rateLimit']): string {
  if (rate === null) return 'none';
  const who = typeof rate.by === 'object' ? rate.by.header : rate.by;
  return `${rate.perS}/s per ${who}`;
}

type File = NonNullable<GatewayState['file']>;
type Refusal = NonNullable<File['refused']>;

/** Shows the diff between the rejected file and the active config, with each error at its line. */
function Refused({ inForce, refused }: Pick<File, 'inForce'> & { readonly refused: Refusal }) {
  const errors = refused.why.split('\n');
  const errorLines = errors.map((text) => Number(/:(\d+):\d+ /.exec(text)?.[1]));
  const lines = refused.text === null ? [] : lineDiff(inForce, refused.text);
  return (
    <section className="refused" aria-label="Last reload">
      <p role="status">
        <strong>The last change of the file was refused</strong> at {formatTimeOfDay(refused.atMs)}. The
        previous config stays active.
      </p>
      {errors.map((text) => (
        <p key={text} className="wrong">
          <code>{text}</code>
        </p>
      ))}
      {lines.length > 0 && (
        <ol className="diff" aria-label="Active config and file">
          {around(lines, errorLines).map((line) => (
            <li key={`${line.kind} ${line.number} ${line.text}`} data-kind={line.kind}>
              <span className="number">{line.number}</span>
              <code>{line.text || ' '}</code>
              {line.kind !== 'same' && <small>{line.kind === 'was' ? 'active' : 'in the file'}</small>}
            </li>
          ))}
        </ol>
      )}
    </section>
  );
}

/** Lines of context around a difference or an error. */
const contextLines = 2;

function around(lines: readonly DiffLine[], errorLines: readonly (number | undefined)[]): DiffLine[] {
  const isRelevant = ({ kind, number }: DiffLine): boolean =>
    kind !== 'same' || errorLines.includes(number);
  return lines.filter((_, index) =>
    lines.slice(Math.max(0, index - contextLines), index + contextLines + 1).some(isRelevant),
  );
}
