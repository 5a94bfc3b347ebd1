import ICAL from 'ical.js';
import { IANAZone } from 'luxon';
import { instantsOf, type ZoneOffsets } from '../../../contracts/wall-time.ts';
import { dayMs } from '../../core/periods.ts';
import { ianaZone } from '../../zones.ts';
import { type Component, propertiesNamed, textOf, valuesOf } from './components.ts';
import type { RuleExpander } from './rules.ts';
import { type Rule, readWrittenTime } from './wall-time.ts';
import { ianaNameByWindowsName } from './windows-zones.ts';

export interface Zone extends ZoneOffsets {
  /** Set if the barber's zone stands in for this one. */
  readonly unknownName?: string;
}

export const utcZone: Zone = { offsetMsAt: () => 0 };

/** A time that occurs twice is the first, and a skipped one has the earlier offset (RFC 5545, 3.3.5). */
export const instantOf = (wallMs: number, zone: Zone): number => instantsOf(wallMs, zone, 'shifted')[0];

/** Node also takes abbreviations that are not IANA's, and would read BST as the time of Bangladesh. */
const shortIanaNames = ['UTC', 'GMT', 'CET', 'EET', 'MET', 'WET', 'EST', 'MST', 'HST'];

function namedZone(written: string): Zone | undefined {
  const name = ianaNameByWindowsName.get(written) ?? written;
  const isAbbreviation = name.length === 3 && !shortIanaNames.includes(name.toUpperCase());
  return !isAbbreviation && IANAZone.isValidZone(name) ? ianaZone(name) : undefined;
}

interface Transition {
  readonly atMs: number;
  readonly fromMs: number;
  readonly toMs: number;
}

/** The time zones of one file. */
export class ZoneTable {
  readonly barberZone: Zone;
  readonly #definitions: ReadonlyMap<string, Component>;
  readonly #expander: RuleExpander;
  readonly #untilMs: number;
  readonly #zones = new Map<string, Zone>();

  constructor(
    definitions: readonly Component[],
    barberZone: string,
    expander: RuleExpander,
    untilMs: number,
  ) {
    this.barberZone = ianaZone(barberZone);
    this.#definitions = new Map(definitions.map((each) => [textOf(each, 'tzid'), each]));
    this.#expander = expander;
    this.#untilMs = untilMs;
  }

  named(name: string): Zone {
    const zone = this.#zones.get(name) ?? this.#resolve(name) ?? { ...this.barberZone, unknownName: name };
    this.#zones.set(name, zone);
    return zone;
  }

  /**
   * A known name wins over the file's rules, which are often outdated. An abbreviation does not, because a
   * file that gives EST a summer time means New York.
   */
  #resolve(name: string): Zone | undefined {
    const observances = this.#definitions.get(name)?.[2] ?? [];
    const hasRules = observances.some((each) => propertiesNamed(each, 'rrule').length > 0);
    const isRedefined = hasRules && shortIanaNames.includes(name.toUpperCase());
    return (isRedefined ? undefined : namedZone(name)) ?? this.#definedZone(observances);
  }

  /** ical.js's own zones are UTC before their first change, and read one date of each RDATE. */
  #definedZone(observances: readonly Component[]): Zone | undefined {
    const transitions = observances
      .flatMap((each) => this.#transitionsOf(each))
      .sort((one, other) => one.atMs - other.atMs);
    const [first] = transitions;
    if (first === undefined) return undefined;
    return {
      offsetMsAt: (atMs) => transitions.findLast((each) => each.atMs <= atMs)?.toMs ?? first.fromMs,
    };
  }

  #transitionsOf(observance: Component): Transition[] {
    const offsetMsOf = (name: string): number =>
      ICAL.UtcOffset.fromString(textOf(observance, name)).toSeconds() * 1_000;
    const fromMs = offsetMsOf('tzoffsetfrom');
    const toMs = offsetMsOf('tzoffsetto');
    const startMs = readWrittenTime(textOf(observance, 'dtstart')).wallMs;

    const listed = propertiesNamed(observance, 'rdate')
      .flatMap(valuesOf)
      .map((value) => readWrittenTime(value).wallMs);
    const repeated = (propertiesNamed(observance, 'rrule').flatMap(valuesOf) as Rule[]).flatMap((rule) => {
      // A day's margin serves an end in UTC and one in local time alike, because the rules are yearly.
      const endMs = rule.until === undefined ? this.#untilMs : readWrittenTime(rule.until).wallMs + dayMs;
      return [
        ...this.#expander.wallTimesOf(rule, startMs, {
          fromMs: startMs,
          toMs: Math.min(endMs, this.#untilMs),
        }),
      ];
    });
    return [startMs, ...listed, ...repeated].map((wallMs) => ({ atMs: wallMs - fromMs, fromMs, toMs }));
  }
}
