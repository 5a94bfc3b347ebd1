import { variable } from 'holdfast';
import { readVariables, type Variables } from 'holdfast/service';
import { limits } from './limits.ts';

const schema = {
  ETL_INTERVAL_S: variable.number(0.1, limits.intervalSMax, 'seconds').default(limits.intervalS),
};

export function readAnalyticsEnvironment(variables: Variables): { readonly intervalMs: number } {
  return { intervalMs: Math.round(readVariables(schema, variables).ETL_INTERVAL_S * 1_000) };
}
