import type { GatewayState, RouteState } from '../../../gateway/state.ts';
import { clock, duration } from '../parts/format.ts';
import { Table } from '../parts/table.tsx';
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
            {file.sinceMs !== null && `, since ${clock(file.sinceMs)}`}.
          </span>
        </p>
      ) : (
        <Refused file={file} refused={file.refused} />
      )}
      <section className="wide" aria-label="Active routes">
        <h2>Active routes</h2>
        <Table className="routes" columns={columns}>
          {routes.map((route) => (
            <tr key={`${route.name} ${route.service}`}>
              <th scope="row">{route.name}</th>
              <td>{route.service}</td>
              <td>{route.auth === 'none' ? '–' : route.auth}</td>
              <td>{rateText(route.rateLimit)}</td>
              <td>{route.attemptsMax}</td>
              <td>{duration(route.attemptTimeoutMs)}</td>
              <td>{duration(route.timeoutMs)}</td>
            </tr>
          ))}
        </Table>
      </section>
    </>
  );
}

function rateText(rate: RouteState['rateLimit']): string {
  if (rate === null) return 'none';
  const who = typeof rate.by === 'object' ? rate.by.header : rate.by;
  return `${rate.perS}/s per ${who}`;
}

type File = NonNullable<GatewayState['file']>;

/** Shows the diff between the rejected file and the active config, with each error at its line. */
function Refused({
  file,
  refused,
}: {
  readonly file: File;
  readonly refused: NonNullable<File['refused']>;
}) {
  const mistakes = refused.why.split('\n').map((text) => {
    const [, line] = /:(\d+):\d+ /.exec(text) ?? [];
    return { line: line === undefined ? undefined : Number(line), text };
  });
  const lines = refused.text === null ? [] : lineDiff(file.inForce, refused.text);
  return (
    <section className="refused" aria-label="Last reload">
      <p role="status">
        <strong>The last change of the file was refused</strong> at {clock(refused.atMs)}. The previous
        config stays active.
      </p>
      {mistakes.map(({ text }) => (
        <p key={text} className="wrong">
          <code>{text}</code>
        </p>
      ))}
      {lines.length > 0 && (
        <ol className="diff" aria-label="Active config and file">
          {around(lines, mistakes).map((line) => (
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
const besides = 2;

function around(lines: readonly DiffLine[], mistakes: readonly { readonly line: number | undefined }[]) {
  const isOfNote = ({ kind, number }: DiffLine): boolean =>
    kind !== 'same' || mistakes.some(({ line }) => line !== undefined && line === number);
  return lines.filter((_, index) =>
    lines.slice(Math.max(0, index - besides), index + besides + 1).some(isOfNote),
  );
}
