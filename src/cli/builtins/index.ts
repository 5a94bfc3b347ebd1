import type { Builtin } from './builtin.ts';
import { faultCommands } from './fault.ts';
import { inspectionCommands } from './inspection.ts';
import { projectCommands } from './project.ts';

export type { Builtin };

export const builtins: readonly Builtin[] = [...projectCommands, ...inspectionCommands, ...faultCommands];
