import type { DemoUser } from '../demo/guest.ts';

export const password = 'a long secret';

export const testBarberBen: DemoUser = {
  username: 'ben',
  password,
  first_name: 'Ben',
  last_name: 'Kowalski',
  user_type: 'employee',
};

export const testCustomer = (username: string, first_name: string, last_name: string): DemoUser => {
  return { username, password, first_name, last_name, user_type: 'customer' };
};
