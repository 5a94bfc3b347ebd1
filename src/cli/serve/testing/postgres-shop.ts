import { checkReloadsLoseNoOrder } from './watched-shop.ts';

/** Needs PostgreSQL's server programs, from which `serve --watch` starts its private server. */
export const checkReloadsOnPrivatePostgres = (): Promise<void> => checkReloadsLoseNoOrder('postgresql');
