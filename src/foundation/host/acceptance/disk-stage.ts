import type { Disk } from '../disk.ts';
import type { Faults } from '../faults.ts';
import type { Stage } from './stage.ts';

export interface DiskStage extends Stage {
  readonly disk: Disk;
  /** An empty folder. */
  readonly folder: string;
  /** Those of the disk's host, to be injected. */
  readonly faults: Faults;
}
