export { Endpoint } from './endpoint.ts';
export { metricsText } from './metrics.ts';
export { requestPieces } from './requests.ts';
