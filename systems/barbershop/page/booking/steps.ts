import { currentQuery, currentRoute, navigate } from '../foundation/address.ts';
import { useStore } from '../foundation/store.ts';

const steps = ['services', 'barber', 'time', 'details', 'done'] as const;
export type Step = (typeof steps)[number];

/** The step is in the address, so that the browser's Back and Forward move between steps. */
export function useStepInAddress(): Step | undefined {
  const named = new URLSearchParams(useStore(currentQuery)).get('step');
  return steps.find((step) => step === named);
}

export const pathOfStep = (step: Step): string => `${currentRoute.value}?step=${step}`;

export const goToStep = (step: Step, options?: { readonly replace: boolean }): void =>
  navigate(pathOfStep(step), options);
