import type { WorkingHoursConfig } from '../../contracts/hours.ts';

type Week = WorkingHoursConfig['week'];
type Range = [from: string, to: string];

/** The shop is open while any barber works. */
export function openingRangesOn(weekday: keyof Week, weeks: readonly Week[]): Range[] {
  const ranges = weeks
    .flatMap((week) => week[weekday] ?? [])
    .sort(([one], [other]) => one.localeCompare(other));

  const joined: Range[] = [];
  for (const [from, to] of ranges) {
    const last = joined.at(-1);
    if (last === undefined || from > last[1]) joined.push([from, to]);
    else if (to > last[1]) last[1] = to;
  }
  return joined;
}
