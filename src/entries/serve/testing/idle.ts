import { defineService } from '../../../application/service/index.ts';

/** A config needs a service beside its routes. */
export default defineService({ name: 'idle', http() {} });
