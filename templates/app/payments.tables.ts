// Written by `holdfast db types` from the migrations. Do not edit it.
import type { Generated } from 'holdfast';

export interface Tables {
  charges: {
    payment: Generated<number>;
    id: string;
    cents: number;
  };
}
