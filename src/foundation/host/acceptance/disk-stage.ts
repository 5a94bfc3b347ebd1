import type { Disk } from '../disk.ts';
import type { Faults } from '../faults.ts';
import type { Stage } from './stage.ts';

export interface DiskStage extends Stage {
  readonly disk: Disk;
  /** An empty folder. */
  readonly folder: string;
  /** The fault injector of the disk's host. */
  readonly faults: Faults;
}
