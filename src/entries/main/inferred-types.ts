// A project with `declaration: true` must name the types that it infers, such as the `Api` of `defineApi`.
// TypeScript finds a name only in those entry points of the package that it has loaded.
export type {} from '../../application/api/public.ts';
export type {} from '../../application/events/public.ts';
export type {} from '../../application/jobs/public.ts';
export type {} from '../../application/service/public.ts';
export type {} from '../../application/transactions/public.ts';
export type {} from '../../operations/topology/public.ts';
export type {} from '../../storage/database/public.ts';
