import { authenApi } from '../session/clients.ts';

export async function fetchUserName(userId: number): Promise<string> {
  const user = await authenApi.check({ user_id: `${userId}` });
  return `${user.first_name} ${user.last_name}`;
}
