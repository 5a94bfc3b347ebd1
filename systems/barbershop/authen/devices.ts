import { newLinkToken, publicOriginOf } from '../mail/settings.ts';
import { digestOf } from '../quotas.ts';
import { invalidCredentialsError } from '../tokens.ts';
import type { AuthenHandlers } from './authen.ts';
import { limits } from './limits.ts';

/**
 * Keeps a browser signed in. Its cookie is sent to one route, which exchanges it for a bearer token. Whatever
 * ends the user's tokens also ends the cookie, because both are bound to the session number.
 */
export const deviceHandlers = {
  async rememberDevice(_, { database, config, state, user, response }) {
    const secret = newLinkToken();
    const signedInAtMs = state.accounts.signedInAtS(user) * 1_000;

    await database.transaction().execute(async (tx) => {
      const newest = tx
        .selectFrom('remembered_devices')
        .select('digest')
        .where((eb) => eb.and({ user_id: user.id, session: user.session }))
        .orderBy('signed_in_at_ms', 'desc')
        .limit(limits.devicesPerUserMax - 1);
      await tx
        .deleteFrom('remembered_devices')
        .where('user_id', '=', user.id)
        .where('digest', 'not in', newest)
        .execute();
      await tx
        .insertInto('remembered_devices')
        .values({
          digest: digestOf(secret),
          user_id: user.id,
          session: user.session,
          signed_in_at_ms: signedInAtMs,
        })
        .execute();
    });

    response.cookie('barbershop_device', secret, {
      // The gateway puts the service's prefix before this path.
      path: '/authen/device/token',
      sameSite: 'strict',
      // A proxy may fail to report HTTPS.
      secure: publicOriginOf(config).startsWith('https:') || undefined,
      maxAge: (signedInAtMs + limits.sessionMsMax - state.nowMs()) / 1_000,
    });
  },

  async resumeSession(_, { database, state, request }) {
    const device = await database
      .selectFrom('remembered_devices')
      .selectAll()
      .where('digest', '=', digestOf(request.cookies.barbershop_device ?? ''))
      .executeTakeFirstOrThrow(invalidCredentialsError);
    const user = await state.users.find(device.user_id);
    if (user?.session !== device.session) throw invalidCredentialsError();

    const claims = { auth_time: device.signed_in_at_ms / 1_000 };
    return {
      user_id: user.id,
      username: user.username,
      token: await state.accounts.refresh({ ...user, claims }),
    };
  },
} satisfies Partial<AuthenHandlers>;
