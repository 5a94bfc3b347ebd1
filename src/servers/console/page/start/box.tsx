import type { ReactNode } from 'react';
import type { PictureBox } from '../../../../operations/topology/index.ts';
import type { PictureProcess } from '../../showcase/wire.ts';
import { Fact } from './fact.tsx';
import { LogSlots } from './log-slots.tsx';

export interface BoxContents {
  readonly box: PictureBox;
  /** One for an instance, all instances for a service, and none for a client. */
  readonly processes: readonly PictureProcess[];
}

interface BoxProps extends BoxContents {
  /** The same box at the replay's previous row. What differs from it is marked. */
  readonly before: BoxContents | undefined;
  /** Whether the entry that a replay shows comes from this box. */
  readonly isActing: boolean;
}

export const isRunning = ({ state }: PictureProcess): boolean => state === 'ready' || state === 'up';

const faultsOf = (processes: readonly PictureProcess[]): string[] => [
  ...new Set(processes.flatMap(({ faults }) => faults)),
];

function stateTextOf(processes: readonly PictureProcess[]): string {
  const states = [...Map.groupBy(processes, ({ state }) => state)];
  return states
    .map(([state, { length }]) => (processes.length === 1 ? state : `${length} ${state}`))
    .join(', ');
}

export function Box({ box, processes, before, isActing }: BoxProps): ReactNode {
  const worst = processes.find((process) => !isRunning(process)) ?? processes[0];
  const earlier = before ?? { box, processes };

  return (
    <section
      className="box"
      aria-label={box.name}
      data-state={worst?.state}
      data-badge={box.badge}
      data-acting={isActing}
    >
      <h3>{box.name}</h3>
      {box.badge && (
        <span className="badge" data-changed={box.badge !== earlier.box.badge}>
          {box.badge}
        </span>
      )}
      {worst && <ProcessState processes={processes} before={earlier.processes} />}
      {faultsOf(processes).map((fault) => (
        <p key={fault} className="fault" data-changed={!faultsOf(earlier.processes).includes(fault)}>
          {fault}
        </p>
      ))}
      <dl>
        {Object.entries(box.facts ?? {}).map(([label, value]) => (
          <Fact
            key={label}
            label={label}
            value={value}
            before={earlier.box.facts?.[label]}
            marks={box.marks?.[label] ?? []}
          />
        ))}
      </dl>
      {box.log && <LogSlots slots={box.log} before={earlier.box.log ?? []} />}
    </section>
  );
}

interface ProcessStateProps {
  readonly processes: readonly PictureProcess[];
  readonly before: readonly PictureProcess[];
}

function ProcessState({ processes, before }: ProcessStateProps): ReactNode {
  const text = stateTextOf(processes);
  const pid = processes.length === 1 ? processes[0]?.pid : undefined;

  // A new key restarts the highlight, so that a restart within a second is noticed too.
  return (
    <span
      key={String(processes.map(({ pid }) => pid))}
      className="state changed"
      data-ready={processes.every(isRunning)}
      data-changed={text !== stateTextOf(before)}
    >
      {text}
      {pid && <span className="pid">, pid {pid}</span>}
    </span>
  );
}
