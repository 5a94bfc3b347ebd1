import type { ReactNode } from 'react';
import type { PictureLogSlot } from '../../../../operations/topology/index.ts';

/** The number of colours that `log.css` has for terms. */
const termColourCount = 3;

interface LogSlotsProps {
  readonly slots: readonly PictureLogSlot[];
  /** The slots at the replay's previous row. In the present they are the same. */
  readonly before: readonly PictureLogSlot[];
}

/** Draws a log as RaftScope does: a colour for each term, and dashes until an entry is committed. */
export function LogSlots({ slots, before }: LogSlotsProps): ReactNode {
  const commitIndex = slots.findLast(({ entry }) => entry?.isCommitted)?.index;
  const isChanged = ({ index, entry }: PictureLogSlot): boolean =>
    JSON.stringify(entry) !== JSON.stringify(before.find((slot) => slot.index === index)?.entry);

  return (
    <ol className="log" aria-label="The end of its log">
      {slots.map((slot) => (
        <li key={slot.index} data-commit-mark={slot.index === commitIndex}>
          <span role="img" aria-label={describeSlot(slot)}>
            <small>{slot.index}</small>
            <span
              className="entry"
              data-colour={slot.entry && slot.entry.term % termColourCount}
              data-committed={slot.entry?.isCommitted}
              data-changed={isChanged(slot)}
            >
              <b>{slot.entry && `t${slot.entry.term}`}</b>
              {slot.entry?.label}
            </span>
          </span>
        </li>
      ))}
    </ol>
  );
}

function describeSlot({ index, entry }: PictureLogSlot): string {
  if (entry === undefined) return `No entry ${index}`;
  const standing = entry.isCommitted ? 'committed' : 'not committed';
  return `Entry ${index}: ${entry.label}, term ${entry.term}, ${standing}`;
}
