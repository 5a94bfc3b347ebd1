// This import tells tidy which server the example needs.
import 'holdfast/registry/testing';
import { it } from 'vitest';
import { expectOutput, sectionOf } from './example.ts';

it('the example with Redis prints what the guide shows', () =>
  expectOutput(sectionOf('guides/registry', 'A private Redis')));
