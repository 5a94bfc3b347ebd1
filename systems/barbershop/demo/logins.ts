/** The password of the demo users. It is public, so they are created in a deployment only on request. */
export const demoPassword = 'barbershop';
export const demoUsernames = ['anna', 'carl', 'mia', 'rosa', 'theo', 'amara', 'jun'];
