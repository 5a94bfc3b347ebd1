import type { ConformanceCase } from '../case.ts';
import { chunkCases } from './chunks.ts';
import { fieldCases } from './field.ts';
import { framingCases } from './framing.ts';
import { requestLineCases } from './line.ts';
import { semanticsCases } from './meaning.ts';

export const conformanceCases: readonly ConformanceCase[] = [
  ...requestLineCases,
  ...fieldCases,
  ...framingCases,
  ...chunkCases,
  ...semanticsCases,
];
