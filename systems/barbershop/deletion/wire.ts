import { z } from 'zod';

/** What every participant in a deletion receives. */
export const UserDeletion = z.object({
  userId: z.int(),
  /**
   * The requesting user and session. Absent in lab mode (`AUTH=lab`), in which callers are not authenticated.
   */
  by: z.object({ id: z.int(), session: z.int() }).optional(),
  graceS: z.number().optional(),
});
export type UserDeletion = z.infer<typeof UserDeletion>;

/** The key that a prepared deletion locks in each service. */
export const userLockKey = (id: number): string => `user:${id}`;

export const chatMemberLockKeys = (pair: {
  readonly customerId: number;
  readonly employeeId: number;
}): string[] => [userLockKey(pair.customerId), userLockKey(pair.employeeId)];

/** The part that all actions of a deletion have in common. */
export const userDeletionActionDefaults = {
  input: UserDeletion,
  keys: ({ userId }: UserDeletion): string[] => [userLockKey(userId)],
};
