import type { CSSProperties } from 'react';
import { minutesOf, overlap, type Period, periodFrom } from '../../desk/periods.ts';

/** A shorter entry has no room for a line of text. It is drawn as a tag above its neighbours. */
const entryMinutesMin = 10;
/** A tag is as high as a pointer's target must be (WCAG 2.5.8), which covers this much of the grid. */
const tagHeight = '1.5rem';
const tagMinutes = 13;
const singleTagLeftPercent = 55;
const sharedTagsLeftPercent = 20;

const isCoveredBy = (tag: Period, earlier: Period | undefined): boolean =>
  earlier !== undefined && overlap(tag, periodFrom(earlier.starts_at, tagMinutes));

/** Places the short entries of a column. Those that would cover each other stand side by side. */
export function placeTags(entries: readonly Period[]): Map<Period, CSSProperties> {
  const tags = entries
    .filter((entry) => minutesOf(entry) < entryMinutesMin)
    .sort((a, b) => Date.parse(a.starts_at) - Date.parse(b.starts_at));

  const groups: Period[][] = [];
  for (const tag of tags) {
    const group = groups.at(-1);
    if (group !== undefined && isCoveredBy(tag, group.at(-1))) group.push(tag);
    else groups.push([tag]);
  }
  return new Map(groups.flatMap(placeSideBySide));
}

function placeSideBySide(tags: readonly Period[]): [Period, CSSProperties][] {
  const lanes: Period[][] = [];
  for (const tag of tags) {
    const free = lanes.find((lane) => !isCoveredBy(tag, lane.at(-1)));
    if (free === undefined) lanes.push([tag]);
    else free.push(tag);
  }

  const leftPercent = lanes.length === 1 ? singleTagLeftPercent : sharedTagsLeftPercent;
  const widthPercent = (100 - leftPercent) / lanes.length;
  return lanes.flatMap((lane, index) => {
    const left = `${leftPercent + index * widthPercent}%`;
    const style = { left, width: `calc(${widthPercent}% - 4px)`, minHeight: tagHeight, zIndex: 1 };
    return lane.map((tag): [Period, CSSProperties] => [tag, style]);
  });
}
