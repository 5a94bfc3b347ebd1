export type UserType = 'customer' | 'employee' | 'admin';

export interface SignUpDetails {
  readonly username: string;
  readonly password: string;
  readonly firstName: string;
  readonly lastName: string;
  readonly userType: UserType;
}

/** Normalizes Unicode, because keyboards produce `é` as either one code point or two. */
export function normalizeUnicode(text: string): string {
  return text.normalize('NFC');
}
