import { expect } from 'vitest';
import { simulate } from '../../../../operations/scenario/index.ts';
import { postgresUrl as postgres } from '../../../../storage/database/testing/postgres/index.ts';
import { drawDisguise, filesOfProgram } from './disguise.ts';
import { plainPrograms } from './plain-programs.ts';
import { temporaryProject } from './project.ts';

/** Resolves to the summary or the failure of an exploration, with its failing findings. */
export async function exploreProgram(program, { isFixed = false, disguise, ...options } = {}) {
  const cwd = temporaryProject(filesOfProgram(program, isFixed, disguise));
  const programs = { app: { main: 'main.js', schema: 'schema.sql', requests: 'use.har', cwd } };
  const ended = await simulate({ programs, postgres, seeds: 0, reportFolder: cwd, ...options }).catch(
    (error) => (error.exploration ? error : Promise.reject(error)),
  );

  const { findings = [] } = ended.exploration ?? {};
  const failures = findings.filter(({ severity }) => severity === 'failure');
  return { ...ended, message: ended.message, failures };
}

/** Expects that a disguised bug fails the run, and that its correction passes with nothing left untested. */
export async function expectResultToSurvive(name, seed, options = {}) {
  const program = plainPrograms[name];
  const disguise = drawDisguise(seed);

  const { failures } = await exploreProgram(program, { disguise, ...options });
  expect(
    failures.map(({ check }) => check),
    JSON.stringify(disguise),
  ).toContain(program.check);

  const corrected = await exploreProgram(program, { disguise, isFixed: true, ...options });
  expect(corrected.result, corrected.message ?? corrected.warnings.join()).toBe('passed');
}
