import { limits } from '../foundation/limits.ts';
import { plusDays } from '../shop/shop-format.ts';

/** The dates that the dashboard shows, with both ends. */
export interface Range {
  readonly from: string;
  readonly to: string;
}

export const refreshMsOf = ({ from, to }: Range): number =>
  to < plusDays(from, limits.shortRangeDaysMax) ? limits.dashboardRefreshMs : limits.longRangeRefreshMs;
