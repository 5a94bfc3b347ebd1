import { z } from 'zod';

export const Inbox = z.object({ email: z.email().max(254) });
