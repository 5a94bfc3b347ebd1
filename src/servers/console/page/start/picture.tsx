import { type ReactNode, type RefObject, useLayoutEffect, useRef, useState } from 'react';
import type { ExperimentPicture, PictureLink } from '../../../../operations/topology/index.ts';
import type { PictureProcess, ReplayEntry, ReplayMoment } from '../../showcase/wire.ts';
import { Box, type BoxContents, isRunning } from './box.tsx';
import {
  type BoxPlace,
  labelPointOf,
  messageRouteBetween,
  type Point,
  pathOf,
  routeBetween,
} from './link-route.ts';

interface PictureProps {
  /** The present, or a moment of a replay. */
  readonly moment: ReplayMoment;
  /** The moment of the replay's previous row. */
  readonly before: ReplayMoment | undefined;
  /** The entry of a replay that is being shown. */
  readonly shown: ReplayEntry | undefined;
}

function processesOf(name: string, { processes }: ReplayMoment): PictureProcess[] {
  const instance = processes.filter(({ instance }) => instance === name);
  return instance.length > 0 ? instance : processes.filter(({ service }) => service === name);
}

function contentsOf(name: string, moment: ReplayMoment): BoxContents | undefined {
  const box = moment.picture.rows.flat().find((each) => each.name === name);
  return box && { box, processes: processesOf(name, moment) };
}

/** The browser lays the boxes out, and the lines between them are measured afterwards. */
export function Picture({ moment, before, shown }: PictureProps): ReactNode {
  const { picture } = moment;
  const canvas = useRef<HTMLDivElement>(null);
  const places = useBoxPlaces(canvas, picture);
  const routeOf = (from: string, to: string | undefined, route = routeBetween): Point[] | undefined => {
    const start = places.get(from);
    const end = places.get(to ?? '');
    return start && end && start !== end ? route(start, end) : undefined;
  };

  const faults = picture.links.flatMap(({ from, to, fault }) =>
    fault ? `${from} to ${to}: ${fault}.` : [],
  );
  const messageRoute = shown && routeOf(shown.from, shown.to, messageRouteBetween);
  return (
    <div className="picture" ref={canvas} data-replaying={shown !== undefined}>
      <svg role="img" aria-label={faults.join(' ') || 'No link has a fault.'}>
        {picture.links.map((link) => (
          <Line
            key={`${link.from} ${link.to}`}
            link={link}
            route={routeOf(link.from, link.to)}
            ends={[processesOf(link.from, moment), processesOf(link.to, moment)]}
          />
        ))}
      </svg>
      {picture.rows.map((row) => (
        <div key={row[0]?.name} className="row">
          {row.map((box) => (
            <Box
              key={box.name}
              box={box}
              processes={processesOf(box.name, moment)}
              before={before && contentsOf(box.name, before)}
              isActing={shown?.from === box.name}
            />
          ))}
        </div>
      ))}
      {shown && messageRoute && (
        <TravellingMessage key={`${shown.atMs} ${shown.sentence}`} entry={shown} route={messageRoute} />
      )}
    </div>
  );
}

function useBoxPlaces(
  canvas: RefObject<HTMLElement | null>,
  picture: ExperimentPicture,
): Map<string, BoxPlace> {
  const [places, setPlaces] = useState(new Map<string, BoxPlace>());
  // biome-ignore lint/correctness/useExhaustiveDependencies: a new picture may move its boxes.
  useLayoutEffect(() => {
    const element = canvas.current;
    if (element === null) return;

    const measure = (): void => setPlaces(measureBoxes(element));
    const observer = new ResizeObserver(measure);
    observer.observe(element);
    measure();
    return () => observer.disconnect();
  }, [canvas, picture]);
  return places;
}

function measureBoxes(canvas: HTMLElement): Map<string, BoxPlace> {
  const places = new Map<string, BoxPlace>();
  for (const [row, element] of [...canvas.querySelectorAll('.row')].entries()) {
    for (const [column, box] of [...element.querySelectorAll<HTMLElement>('.box')].entries()) {
      const { offsetLeft: left, offsetTop: top } = box;
      const place = {
        row,
        column,
        left,
        top,
        right: left + box.offsetWidth,
        bottom: top + box.offsetHeight,
      };
      places.set(box.ariaLabel ?? '', place);
    }
  }
  return places;
}

interface LineProps {
  readonly link: PictureLink;
  readonly route: readonly Point[] | undefined;
  /** The processes at each end. A client has none. */
  readonly ends: readonly (readonly PictureProcess[])[];
}

function Line({ link: { fault }, route, ends }: LineProps): ReactNode {
  if (route === undefined) return null;

  const [x, y] = labelPointOf(route);
  const isDown = ends.some((end) => end.length > 0 && !end.some(isRunning));
  return (
    <g
      data-client={ends.some((end) => end.length === 0)}
      data-fault={fault !== undefined}
      data-down={isDown}
    >
      <path d={pathOf(route)} />
      <text x={x} y={y}>
        {fault}
      </text>
    </g>
  );
}

/** The replay's sentence says the same in words, so this is hidden from screen readers. */
function TravellingMessage({ entry, route }: { entry: ReplayEntry; route: readonly Point[] }): ReactNode {
  const path = pathOf(route);
  const travel = { offsetPath: `path('${path}')` };
  return (
    <div className="message" data-fate={entry.fate} aria-hidden="true">
      <svg aria-hidden="true">
        <path d={path} pathLength={1} />
      </svg>
      <span className="head" style={travel} />
      <span className="label" style={travel}>
        {entry.label}
      </span>
    </div>
  );
}

/** What belongs to the picture, but need not stay in view with it. */
export function PictureNotes({ picture }: { readonly picture: ExperimentPicture }): ReactNode {
  return (
    <>
      <small>{picture.caption}</small>
      {Object.entries(picture.lists ?? {}).map(([heading, list]) => (
        <section key={heading} className="list" aria-label={heading}>
          <h3>{heading}</h3>
          <pre>{list.join('\n') || 'Nothing yet.'}</pre>
        </section>
      ))}
      {Object.entries(picture.details ?? {}).map(([heading, list]) => (
        <details key={heading} className="list">
          <summary>{heading}</summary>
          <pre>{list.join('\n') || 'Nothing yet.'}</pre>
        </details>
      ))}
    </>
  );
}
