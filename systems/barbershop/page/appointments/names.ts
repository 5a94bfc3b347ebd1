import { authen } from '../session/clients.ts';

export async function nameOf(userId: number): Promise<string> {
  const user = await authen.check({ user_id: `${userId}` });
  return `${user.first_name} ${user.last_name}`;
}
