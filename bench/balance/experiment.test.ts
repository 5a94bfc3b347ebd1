import { describe, expect, it } from 'vitest';
import { type BalancerVariant, balancerVariants, runLoadBalancerExperiment } from './experiment.ts';

const success = (name: string): number => {
  const variant = balancerVariants.find((each) => each.name === name) as BalancerVariant;
  const { succeeded, calls } = runLoadBalancerExperiment(variant, 1);
  return succeeded / calls;
};

describe('one slow instance of ten', () => {
  it('one slow instance fails about 5 % of calls with round robin, under 0.1 % with p2c', () => {
    const roundRobin = success('round-robin alone');
    expect(roundRobin).toBeGreaterThan(0.945);
    expect(roundRobin).toBeLessThan(0.955);
    expect(success('least-in-flight alone')).toBeGreaterThan(0.99);
    expect(success('p2c alone')).toBeGreaterThan(0.999);
  });

  it('one slow instance fails under 0.1 % of calls with the defaults, and no idempotent call', () => {
    expect(success('all defaults')).toBeGreaterThan(0.999);
    expect(success('all defaults, idempotent calls')).toBe(1);
  });

  it('gives the same results for the same seed', () => {
    const [variant] = balancerVariants as [BalancerVariant];
    expect(runLoadBalancerExperiment(variant, 7)).toEqual(runLoadBalancerExperiment(variant, 7));
  });
});
