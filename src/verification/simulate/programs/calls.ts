import { HoldfastError } from '../../../foundation/std/index.ts';
import type { SimulationPlan } from '../programs.ts';

/** A file that describes the requests to send to a program: a recording or an OpenAPI document. */
export interface OpenApiOrHarFile {
  readonly kind: 'openapi' | 'requests';
  readonly file: string;
  readonly service: string;
}

export async function readOpenApiOrHarFiles(
  files: readonly OpenApiOrHarFile[],
): Promise<SimulationPlan['calls']> {
  const [first] = files;
  if (first === undefined) return undefined;

  if (files.every(({ kind }) => kind === 'openapi')) {
    const { readOpenApi } = await import('./openapi/operations.ts');
    const operations = files.flatMap(({ file, service }) => readOpenApi(file, service));
    if (files.length === 1) return operations;

    // Prefix each name with its service, because operations of different services may have the same name.
    return operations.map((each) => ({ ...each, name: `${each.service} ${each.name}` }));
  }

  if (files.length > 1)
    throw new HoldfastError('invalid_argument', 'Give either OpenAPI documents or one recording.');

  const { RecordedCallSource: Recording } = await import('./recording/recording.ts');
  return new Recording(first.file, first.service);
}
