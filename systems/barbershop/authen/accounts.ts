import type { Clock } from 'holdfast/host';
import type { Identity, Passwords, SigningKeys } from 'holdfast/identity';
import { type AuthenticatedCaller, invalidCredentialsError, tokenAudience } from '../tokens.ts';
import type { SignInAttemptLimiter } from './attempts.ts';
import { normalizeUnicode, type SignUpDetails } from './core/fields.ts';
import { limits } from './limits.ts';
import type { TokenRevocationNotifier } from './revocations.ts';
import type { OnUserAdded, User, UserRepository, UserWithPasswordHash } from './users.ts';

export interface AccountLifecycleDependencies {
  readonly users: UserRepository;
  readonly passwords: Passwords;
  readonly attempts: SignInAttemptLimiter;
  readonly keys: SigningKeys;
  readonly revocations: TokenRevocationNotifier;
  readonly clock: Clock;
}

export type SignedInUser = AuthenticatedCaller & Pick<User, 'username'> & Pick<Identity, 'claims'>;

export interface Session {
  readonly user: User;
  readonly token: string;
}

/** Manages the lifecycle of accounts, from sign-up to deletion. */
export class AccountLifecycle {
  readonly #parts: AccountLifecycleDependencies;

  constructor(parts: AccountLifecycleDependencies) {
    this.#parts = parts;
  }

  /** Creates an account. Returns undefined if the username is taken. */
  async signUp(registration: SignUpDetails, onAdded?: OnUserAdded): Promise<User | undefined> {
    const { users, passwords } = this.#parts;
    if ((await users.withPassword(registration.username)) !== undefined) return undefined;
    return users.add(registration, await passwords.hash(registration.password), onAdded);
  }

  /** Returns undefined for a wrong username or password. Both take the same time, to hide which it was. */
  async signIn(login: string, password: string, address: string): Promise<Session | undefined> {
    const { users, passwords } = this.#parts;
    const username = await users.usernameFor(normalizeUnicode(login));
    const account = await this.#verifyPassword(username, password, address);
    if (account === undefined || account.user.isDisabled) return undefined;
    // The plain password is available only now, so this is when it can be rehashed at the current cost.
    if (passwords.isOutdated(account.password)) {
      await users.rehash(account, await passwords.hash(normalizeUnicode(password)));
    }
    // The token uses the session number that was read with this password, so that a concurrent password
    // change revokes it.
    return { user: account.user, token: await this.startSession(account.user, 'password') };
  }

  /** Returns the first token of a user who has proved who they are. Only a password makes it fresh. */
  startSession(user: User, proof: 'password' | 'link'): Promise<string> {
    const nowS = this.#nowS;
    return this.#tokenOf(user, { auth_time: nowS, ...(proof === 'password' && { password_time: nowS }) });
  }

  /** Exchanges a valid token for a new one, until the session reaches its maximum age. */
  async refresh(user: SignedInUser): Promise<string> {
    const beganS = this.signedInAtS(user);
    if ((this.#nowS - beganS) * 1_000 > limits.sessionMsMax) throw invalidCredentialsError();
    return this.#tokenOf(user, { auth_time: beganS });
  }

  signedInAtS({ claims }: SignedInUser): number {
    return typeof claims.auth_time === 'number' ? claims.auth_time : this.#nowS;
  }

  /** Changes the password and ends all sessions. Returns false if the current password is wrong. */
  async changePassword(
    { id, username, session }: SignedInUser,
    change: { readonly from: string; readonly to: string; readonly address: string },
  ): Promise<boolean> {
    const { users, passwords } = this.#parts;
    const account = await this.#verifyPassword(username, change.from, change.address);
    // The session may have been ended since the request arrived.
    if (account?.user.id !== id || account.user.session !== session) return false;

    const isChanged = await users.changePassword(account, await passwords.hash(change.to));
    if (isChanged) await this.#parts.revocations.delivered();
    return isChanged;
  }

  /** Ends the user's sessions on all devices. */
  async signOut(id: number): Promise<void> {
    await this.#parts.users.endSessions(id);
    await this.#parts.revocations.delivered();
  }

  /** Deletes a user. Returns false if there is no such user. */
  async remove(id: number): Promise<boolean> {
    const wasThere = await this.#parts.users.remove(id);
    if (wasThere) await this.#parts.revocations.delivered();
    return wasThere;
  }

  /** Revokes the tokens of a user whom a transaction has erased. */
  async noteErased(id: number): Promise<void> {
    await this.#parts.users.noteErased(id);
    await this.#parts.revocations.delivered();
  }

  async makeAdmin(username: string): Promise<User | undefined> {
    const user = await this.#parts.users.makeAdmin(normalizeUnicode(username));
    if (user !== undefined) await this.#parts.revocations.delivered();
    return user;
  }

  /** Returns the account if the password is correct. */
  async #verifyPassword(
    username: string,
    password: string,
    address: string,
  ): Promise<UserWithPasswordHash | undefined> {
    const { users, passwords, attempts } = this.#parts;
    await attempts.begin(username, address);
    let isWrong = false;
    try {
      const account = await users.withPassword(username);
      isWrong = !(await passwords.isRight(normalizeUnicode(password), account?.password));
      return isWrong ? undefined : account;
    } finally {
      // The attempt is also removed from the count of failed sign-ins if the password could not be checked,
      // which is not the user's fault.
      if (!isWrong) await attempts.takeBack(username, address);
    }
  }

  #tokenOf(
    { id, userType, session }: AuthenticatedCaller,
    times: { auth_time: number; password_time?: number },
  ): Promise<string> {
    return this.#parts.keys.issue({
      user: String(id),
      audience: tokenAudience,
      lifetimeMs: limits.tokenLifetimeMs,
      claims: { user_type: userType, session, ...times },
    });
  }

  get #nowS(): number {
    return Math.floor(this.#parts.clock.wallMs() / 1_000);
  }
}
