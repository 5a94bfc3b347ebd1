// Written by `holdfast db types` from the migrations. Do not edit it.

export interface Tables {
  orders: {
    id: string;
    email: string;
    cents: number;
    item: string | null;
  };
}
