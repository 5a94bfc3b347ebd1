// This import tells tidy which server the example needs.
import 'holdfast/registry/testing';
import { it } from 'vitest';
import { expectDocsExampleOutput, readDocsSection } from './example.ts';

it('the example with Redis prints what the guide shows', () =>
  expectDocsExampleOutput(readDocsSection('guides/registry', 'A private Redis')));
