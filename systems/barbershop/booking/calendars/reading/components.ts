import ICAL from 'ical.js';
import { CalendarError } from '../errors.ts';

/** A property in ical.js's JSON form (RFC 7265). */
export type Property = [
  name: string,
  parameters: Record<string, string | undefined>,
  type: string,
  ...values: unknown[],
];
export type Component = [name: string, properties: Property[], children: Component[]];

/** A component of a calendar that is not parsed yet, so that a broken one spoils no other. */
export interface ComponentText {
  readonly name: string;
  readonly lines: string[];
}

/** The properties that determine busy periods. The others, such as titles and notes, are not parsed. */
const neededProperties = new Set([
  ...['UID', 'SEQUENCE', 'STATUS', 'TRANSP', 'X-MICROSOFT-CDO-BUSYSTATUS'],
  ...['DTSTART', 'DTEND', 'DURATION', 'RRULE', 'RDATE', 'EXDATE', 'RECURRENCE-ID'],
  ...['TZID', 'TZOFFSETFROM', 'TZOFFSETTO'],
]);

/** Lists the events, zones and other components of a file. It refuses one that was cut off. */
export function splitComponents(bytes: Uint8Array): ComponentText[] {
  const components: ComponentText[] = [];
  const open: string[] = [];
  let hasCalendar = false;

  for (const line of unfoldedLinesOf(bytes)) {
    const [, edge, name = ''] =
      /^(BEGIN|END):([\w-]+)$/i.exec(line)?.map((part) => part.toUpperCase()) ?? [];
    if (edge === 'BEGIN') {
      open.push(name);
      if (open.length === 2) components.push({ name, lines: [] });
    }

    const needed = edge === undefined ? neededFormOf(line) : line;
    if (open.length >= 2 && needed !== undefined) components.at(-1)?.lines.push(needed);

    if (edge === 'END' && open.pop() !== name) throw new CalendarError('calendar_not_icalendar');
    hasCalendar ||= edge === 'END' && name === 'VCALENDAR';
  }
  if (!hasCalendar || open.length > 0) throw new CalendarError('calendar_not_icalendar');
  return components;
}

/** A property as the parser takes it. One that is empty or not needed is left out. */
function neededFormOf(line: string): string | undefined {
  const name = /^[\w-]*/.exec(line)?.[0].toUpperCase() ?? '';
  if (!neededProperties.has(name) || line.endsWith(':')) return undefined;

  // A rule is case-insensitive (RFC 5545, 2), and a space after a comma leaves no doubt about its meaning.
  return name === 'RRULE' ? line.toUpperCase().replaceAll(' ', '') : line;
}

function* unfoldedLinesOf(bytes: Uint8Array): Generator<string> {
  const encoding = { 255: 'utf-16le', 254: 'utf-16be' }[bytes[0] ?? 0] ?? 'utf-8';
  let unfolded = '';
  for (const [line] of new TextDecoder(encoding).decode(bytes).matchAll(/[^\r\n]+/g)) {
    const isContinuation = line.startsWith(' ') || line.startsWith('\t');
    if (!isContinuation) yield unfolded.trim();
    unfolded = isContinuation ? unfolded + line.slice(1) : line;
  }
  yield unfolded.trim();
}

export const parseComponent = ({ lines }: ComponentText): Component =>
  ICAL.parse(lines.join('\r\n')) as Component;

export const propertiesNamed = ([, properties]: Component, name: string): Property[] =>
  properties.filter((property) => property[0] === name);

export const valuesOf = ([, , , ...values]: Property): unknown[] => values;

/** The first value of a property. It is empty if there is none. */
export const textOf = (component: Component, name: string): string =>
  String(propertiesNamed(component, name)[0]?.[3] ?? '');

/** The date at which a component starts, or else ends, read without the parser that may have refused it. */
export function writtenDateOf({ lines }: ComponentText): string | undefined {
  const text = lines.join('\n');
  const found =
    /^DTSTART\b.*:(\d{4})-?(\d\d)-?(\d\d)/im.exec(text) ??
    /^DTEND\b.*:(\d{4})-?(\d\d)-?(\d\d)/im.exec(text);
  return found?.slice(1).join('-');
}
