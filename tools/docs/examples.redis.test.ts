// This import tells the repository linter (tools/tidy) that the example needs Redis.
import 'holdfast/registry/testing';
import { it } from 'vitest';
import { expectDocsExampleOutput, readDocsSection } from './example.ts';

it('the example with Redis prints what the guide shows', () =>
  expectDocsExampleOutput(readDocsSection('internals/registry', 'A private Redis')));
