import { exportJWK, generateKeyPair, SignJWT } from 'jose';

/** A user with a token that the upstream has issued. */
export interface GatewayBenchCredentials {
  readonly authorization: string;
  /** What the upstream publishes at `/.well-known/jwks.json`. */
  readonly publicKeys: string;
}

export async function createGatewayBenchCredentials(): Promise<GatewayBenchCredentials> {
  const { privateKey, publicKey } = await generateKeyPair('EdDSA');
  const token = await new SignJWT()
    .setProtectedHeader({ alg: 'EdDSA', kid: 'bench' })
    .setIssuer('up')
    .setAudience('gateway')
    .setSubject('bench')
    .setIssuedAt()
    .setExpirationTime('1h')
    .sign(privateKey);
  const keys = [{ ...(await exportJWK(publicKey)), kid: 'bench', alg: 'EdDSA', use: 'sig' }];
  return { authorization: `Authorization: Bearer ${token}`, publicKeys: JSON.stringify({ keys }) };
}
