// This import tells the repository linter (tools/tidy) that the example needs a browser.
import 'holdfast/service/testing/browser';
import { it } from 'vitest';
import { expectDocsExampleOutput, readDocsSection } from './example.ts';

it('the example with a browser prints what the guide shows', () =>
  expectDocsExampleOutput(readDocsSection('internals/test-tools', 'Pages')));
