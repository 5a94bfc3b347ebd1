/** Loads node:tls on first use: a process without TLS does not pay for it. */
export const nodeTls = (): typeof import('node:tls') => process.getBuiltinModule('node:tls');

export const nodeCrypto = (): typeof import('node:crypto') => process.getBuiltinModule('node:crypto');
