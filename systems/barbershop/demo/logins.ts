/** The password of the demo users. It is public, so they are created in a deployment only on request. */
export const demoPassword = 'barbershop';
export const demoUsernames = ['anna', 'carl', 'mia', 'rosa', 'theo', 'amara', 'jun'];
/** Its password is random, so only a link signs it in. */
export const demoOwnerUsername = 'demo-owner';
