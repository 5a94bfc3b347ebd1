export { booking as default } from './service.ts';
