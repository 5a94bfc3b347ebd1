// Written by `holdfast db types` from the migrations. Do not edit it.
import type { Generated } from 'holdfast';

export interface Tables {
  mails: {
    number: Generated<number>;
    id: string;
    email: string;
    cents: number;
  };
}
