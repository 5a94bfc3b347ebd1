import type { HttpConformanceCase } from '../case.ts';
import { chunkedEncodingCases } from './chunks.ts';
import { headerFieldCases } from './field.ts';
import { bodyFramingCases } from './framing.ts';
import { requestLineCases } from './line.ts';
import { httpSemanticsCases } from './meaning.ts';

export const httpConformanceCases: readonly HttpConformanceCase[] = [
  ...requestLineCases,
  ...headerFieldCases,
  ...bodyFramingCases,
  ...chunkedEncodingCases,
  ...httpSemanticsCases,
];
