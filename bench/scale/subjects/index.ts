import type { Subject } from '../subject.ts';
import { collectorSubjects } from './collector.ts';
import { commandSubjects } from './commands.ts';
import { migrationSubjects } from './migrations.ts';
import { serveSubjects } from './serve.ts';
import { storageSubjects } from './storage.ts';
import { valueSubjects } from './values.ts';
import { warehouseSubject } from './warehouse.ts';

export const subjects: readonly Subject[] = [
  ...migrationSubjects,
  ...commandSubjects,
  ...serveSubjects,
  ...collectorSubjects,
  warehouseSubject,
  ...storageSubjects,
  ...valueSubjects,
];
