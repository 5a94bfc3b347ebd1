import { checkOptions } from '../../foundation/std/index.ts';
import type { JobTable } from '../../storage/database/index.ts';
import { groupOfScope, groupScopeOptions } from '../background/index.ts';
import type { JobEnqueuer } from './enqueue.ts';
import { storedJobNameOf } from './job.ts';
import type { KeyedScheduleWriter } from './keyed-schedules/writer.ts';
import { JobReader } from './reader.ts';
import { deleteOutcomes } from './removal.ts';
import type { JobStore } from './store.ts';

/** Connects the job methods of `tx` and `database` to their implementations. */
export const jobTableOf = (
  store: JobStore,
  enqueuer: JobEnqueuer,
  schedules: KeyedScheduleWriter,
): JobTable => ({
  enqueue: async (within, job, payload, options) =>
    (await enqueuer.add(job, [payload], options, within))[0] as string,
  enqueueAll: (within, job, payloads, options) => enqueuer.add(job, payloads, options, within),
  cancelJob: (within, job, key) => enqueuer.cancel(job, key, within),
  schedule: (within, job, payload, options) => schedules.set(job, payload, options, within),
  unschedule: (within, job, key) => schedules.remove(job, key, within),

  async deleteJobOutcomes(within, job, scope = {}) {
    checkOptions('deleteJobOutcomes', scope, groupScopeOptions, 'internal');
    const type = store.typeOf(job);
    const group = groupOfScope(type, scope);
    return store.write(within, (query) => deleteOutcomes(query, storedJobNameOf(type), group));
  },

  findJob: async (within, job, id, scope) => new JobReader(store, job, within).findJob(id, scope),
  listJobs: async (within, job, options) => new JobReader(store, job, within).listJobs(options),
  findSchedule: async (within, job, key, scope) =>
    new JobReader(store, job, within).findSchedule(key, scope),
  listSchedules: async (within, job, options) => new JobReader(store, job, within).listSchedules(options),
});
