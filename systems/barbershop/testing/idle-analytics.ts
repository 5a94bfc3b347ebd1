import { analyticsService } from '../analytics/service.ts';

/** Analytics that loads only on request, and not whenever a test moves the clock. */
export default analyticsService({ intervalMs: 365 * 86_400_000 });
