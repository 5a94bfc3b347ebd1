import { type ReactNode, useLayoutEffect, useRef, useState } from 'react';
import type { PictureBox, PictureLink } from '../../../../operations/topology/index.ts';
import type { ExperimentFrame } from '../../showcase/wire.ts';

type Process = ExperimentFrame['processes'][number];

interface Line extends PictureLink {
  readonly ends: Readonly<Record<'x1' | 'y1' | 'x2' | 'y2', number>>;
}

/** The browser lays the boxes out, and the lines between them are measured again for each frame. */
export function Picture({ frame: { picture, processes } }: { readonly frame: ExperimentFrame }): ReactNode {
  const canvas = useRef<HTMLDivElement>(null);
  const [lines, setLines] = useState<readonly Line[]>([]);
  useLayoutEffect(() => {
    setLines(picture.links.flatMap((link) => measureLine(link, canvas.current) ?? []));
  }, [picture]);

  const processOf = (name: string): Process | undefined =>
    processes.find(({ instance }) => instance === name);
  const isDown = (name: string): boolean => (processOf(name)?.state ?? 'ready') !== 'ready';
  const faults = lines.flatMap(({ from, to, fault }) => (fault ? `${from} to ${to}: ${fault}.` : []));

  return (
    <>
      <div className="picture" ref={canvas}>
        <svg role="img" aria-label={faults.join(' ') || 'No link has a fault.'}>
          {lines.map(({ from, to, fault, ends }) => (
            <g
              key={`${from} ${to}`}
              data-client={!processOf(from) || !processOf(to)}
              data-fault={fault !== undefined}
              data-down={isDown(from) || isDown(to)}
            >
              <line {...ends} />
              <text x={(ends.x1 + ends.x2) / 2} y={(ends.y1 + ends.y2) / 2}>
                {fault}
              </text>
            </g>
          ))}
        </svg>
        {picture.rows.map((row) => (
          <div key={row[0]?.name} className="row">
            {row.map((box) => (
              <Box key={box.name} box={box} process={processOf(box.name)} />
            ))}
          </div>
        ))}
      </div>
      <small>{picture.caption}</small>
      {Object.entries(picture.lists ?? {}).map(([heading, list]) => (
        <section key={heading} className="list" aria-label={heading}>
          <h3>{heading}</h3>
          <pre>{list.join('\n') || 'Nothing yet.'}</pre>
        </section>
      ))}
    </>
  );
}

function measureLine(link: PictureLink, canvas: HTMLElement | null): Line | undefined {
  const boxes = [...(canvas?.querySelectorAll<HTMLElement>('.box') ?? [])];
  const [first, second] = boxes.filter(({ ariaLabel }) => ariaLabel === link.from || ariaLabel === link.to);
  if (first === undefined || second === undefined) return undefined;

  if (first.parentElement === second.parentElement) {
    const y = first.offsetTop + first.offsetHeight / 2;
    return {
      ...link,
      ends: { x1: first.offsetLeft + first.offsetWidth, y1: y, x2: second.offsetLeft, y2: y },
    };
  }

  const middleOf = (box: HTMLElement): number => box.offsetLeft + box.offsetWidth / 2;
  const bottom = first.offsetTop + first.offsetHeight;
  return { ...link, ends: { x1: middleOf(first), y1: bottom, x2: middleOf(second), y2: second.offsetTop } };
}

function Box({
  box,
  process,
}: {
  readonly box: PictureBox;
  readonly process: Process | undefined;
}): ReactNode {
  return (
    <section className="box" aria-label={box.name} data-state={process?.state} data-badge={box.badge}>
      <h3>{box.name}</h3>
      {box.badge && <span className="badge">{box.badge}</span>}
      {process && (
        // A new key restarts the highlight, so that a restart within a second is noticed too.
        <span key={process.pid} className="state changed" data-ready={process.state === 'ready'}>
          {process.state}
          {process.pid !== null && `, pid ${process.pid}`}
        </span>
      )}
      <dl>
        {Object.entries(box.facts ?? {}).map(([label, value]) => (
          <div key={label}>
            <dt>{label}</dt>
            <dd key={String(value)} className="changed">
              {typeof value === 'object' ? <Cells cells={value} /> : value}
            </dd>
          </div>
        ))}
      </dl>
    </section>
  );
}

function Cells({ cells }: { readonly cells: readonly string[] }): ReactNode {
  if (cells.length === 0) return 'none';
  return (
    <ul className="cells">
      {[...cells.entries()].map(([position, cell]) => (
        <li key={position}>{cell}</li>
      ))}
    </ul>
  );
}
