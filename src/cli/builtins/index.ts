import type { BuiltinCommand } from './builtin.ts';
import { faultCommands } from './fault.ts';
import { inspectionCommands } from './inspection.ts';
import { projectCommands } from './project.ts';

export type { BuiltinCommand };

export const builtinCommands: readonly BuiltinCommand[] = [
  ...projectCommands,
  ...inspectionCommands,
  ...faultCommands,
];
