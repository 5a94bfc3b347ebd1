import { defineApi } from 'holdfast';
import { z } from 'zod';

const Deletion = z.object({
  id: z.int(),
  mode: z.literal('saga').optional(),
  grace_s: z.number().optional(),
});

/** A contract for typed clients only. The gateway serves these operations itself, with deletion/route.ts. */
export const GatewayApi = defineApi('gateway', {
  deleteAccount: { http: 'DELETE /accounts/:id', status: [204, 202], input: Deletion, idempotent: false },
  cancel: { http: 'POST /transactions/:id/cancel', status: 202, input: z.object({ id: z.string() }) },
});
