export interface SeriesQuery {
  readonly name: string;
  readonly fromMs: number;
  readonly toMs: number;
  readonly stepMs: number;
  readonly services: readonly string[];
  readonly instances: readonly string[];
  readonly fields: readonly (readonly [name: string, value: string])[];
  /** `service`, `instance`, or an attribute of the points or of their resource. */
  readonly by: readonly string[];
  /** From 0 to 1, for histograms. */
  readonly quantiles: readonly number[];
  /** How the values of several gauge or total series are aggregated. */
  readonly combine: Combine;
}

export const combines = ['sum', 'mean', 'max', 'min'] as const;
export type Combine = (typeof combines)[number];
