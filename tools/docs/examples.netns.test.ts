// This import tells tidy which server the example needs.
import 'holdfast/service/testing/netns';
import { it } from 'vitest';
import { expectDocsExampleOutput, readDocsSection } from './example.ts';

it('the example with network namespaces prints what the guide shows', () =>
  expectDocsExampleOutput(readDocsSection('guides/test-tools', 'Network namespaces')));
