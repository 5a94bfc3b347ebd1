export { Credentials, type CredentialsOptions } from './credentials.ts';
export { Gateways, type IdentityContext } from './gateways.ts';
export { type TokenContent, TokenIssuer } from './issuer.ts';
export { KeySource } from './key-source.ts';
export { keyTableMigrations } from './key-table.ts';
export {
  createSigningKey,
  deriveSigningKey,
  KeySet,
  type PublicKeys,
  type SigningKey,
} from './keys.ts';
export { type Argon2Cost, Passwords } from './passwords.ts';
export type { Rejection } from './rejection.ts';
export { RevokedUsers } from './revoked-users.ts';
export { SigningKeys, type SigningKeysOptions } from './signing-keys.ts';
export {
  IdentityTokenCache,
  identityHeader,
} from './token-cache.ts';
export { Tokens, type TokensOptions } from './tokens.ts';
export { type Identity, rejectedFromMs, TokenVerifier } from './verifier.ts';
