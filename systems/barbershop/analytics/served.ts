import { readAnalyticsEnvironment } from './environment.ts';
import { analyticsService } from './service.ts';

/** Analytics under `holdfast serve`. */
export default analyticsService(readAnalyticsEnvironment(process.env));
