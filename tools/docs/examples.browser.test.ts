// This import tells tidy which server the example needs.
import 'holdfast/service/testing/browser';
import { it } from 'vitest';
import { expectDocsExampleOutput, readDocsSection } from './example.ts';

it('the example with a browser prints what the guide shows', () =>
  expectDocsExampleOutput(readDocsSection('guides/test-tools', 'Pages')));
