// This import tells the repository linter (tools/tidy) that the example needs network namespaces.
import 'holdfast/service/testing/netns';
import { it } from 'vitest';
import { expectDocsExampleOutput, readDocsSection } from './example.ts';

it('the example with network namespaces prints what the guide shows', () =>
  expectDocsExampleOutput(readDocsSection('internals/test-tools', 'Network namespaces')));
