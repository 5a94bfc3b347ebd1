import type { DemoUser } from '../demo/guest.ts';

export const testUserPassword = 'a long secret';

export const testBarberBen: DemoUser = {
  username: 'ben',
  password: testUserPassword,
  first_name: 'Ben',
  last_name: 'Kowalski',
  user_type: 'employee',
};

export const testCustomer = (username: string, first_name: string, last_name: string): DemoUser => {
  return { username, password: testUserPassword, first_name, last_name, user_type: 'customer' };
};
