import type { ProcessRow } from '../../../operations/control/index.ts';

/** Whether a process only serves the platform, so that its requests are not user traffic. */
export const isPlatformServer = ({ role }: Pick<ProcessRow, 'role'>): boolean =>
  role !== 'service' && role !== 'gateway';
