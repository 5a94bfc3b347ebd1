import { ObservableStore, readLocalStorage } from '../foundation/store.ts';

/**
 * The signed-in user. The session is kept in local storage, so that all tabs share it and it survives a
 * reload. This is acceptable because a token lasts only minutes, no third-party script runs in the page, and
 * signing out in one tab applies to all tabs.
 */
export interface Session {
  readonly userId: number;
  readonly token: string;
  /** When the token expires by this machine's clock, which may differ from the issuer's by hours. */
  readonly endsAtMs: number;
  /** Whether this browser has the cookie that gets a new token after this one has expired. */
  readonly isRemembered?: boolean;
  readonly username: string;
  readonly firstName: string;
  readonly lastName: string;
  readonly userType: 'customer' | 'employee' | 'admin';
}

const key = 'barbershop.session';

const read = (): Session | undefined => readLocalStorage(key);

export const sessionStore: ObservableStore<Session | undefined> = new ObservableStore(read());

/** Why the user has to sign in again, unless they signed out themselves. */
export const signOutReason = new ObservableStore<string | undefined>(undefined);

addEventListener('storage', ({ key: changed }) => {
  if (changed === key || changed === null) sessionStore.set(read());
});

// The back/forward cache restores the page as it was, even if the session has ended since.
addEventListener('pageshow', ({ persisted }) => {
  if (persisted) sessionStore.set(read());
});

export function storeSession(started: Omit<Session, 'endsAtMs'>): void {
  const next: Session = { ...started, endsAtMs: Date.now() + lifetimeMsOf(started.token) };
  localStorage.setItem(key, JSON.stringify(next));
  signOutReason.set(undefined);
  sessionStore.set(next);
}

/** Ends the session in all tabs. `why` is shown to a user who did not sign out. */
export function dropSession(why?: string): void {
  localStorage.removeItem(key);
  signOutReason.set(why);
  sessionStore.set(undefined);
}

/** Returns `exp` minus `iat` (RFC 7519, 4.1), both of which come from the issuer's clock. */
function lifetimeMsOf(token: string): number {
  try {
    const payload = token.split('.')[1]?.replaceAll('-', '+').replaceAll('_', '/') ?? '';
    const { iat, exp } = JSON.parse(atob(payload));
    return (exp - iat) * 1_000 || 0;
  } catch {
    return 0;
  }
}
