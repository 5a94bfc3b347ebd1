import { parseImportsAndExports, stripTypes } from '../../../foundation/typescript/index.ts';
import { loadUndiciPoolClass } from '../../../network/calls/index.ts';

const sampleSource = 'export const ready: boolean = true;';

/** Loads ahead of the save the largest parts of Holdfast that a start would load on demand. */
export async function warmUp(): Promise<void> {
  await Promise.all([
    import('../../../application/api/index.ts'),
    import('../../../application/transactions/index.ts'),
    import('../../../network/link/index.ts'),
    import('../../../storage/database/database-record/index.ts'),
  ]);
  loadUndiciPoolClass();
  parseImportsAndExports(stripTypes(sampleSource), sampleSource);
}
