import { defineConfig } from 'holdfast';
import { Mail, Orders, Payments } from './app/contracts.ts';

const env = { DATABASE_URL: '{postgres}' }; // In a deployment. Plain `holdfast up` uses SQLite.
export default defineConfig({
  services: {
    orders: { module: './app/orders.ts', api: Orders, instances: 2, env },
    payments: { module: './app/payments.ts', api: Payments, instances: 2, env },
    mail: { module: './app/mail.ts', api: Mail, instances: 2, env },
  },
  scenario: () => import('./app/scenario.ts'),
  try: [`curl {gateway}/orders -d '{"id":"o1","email":"ada@example.com","cents":250}'`],
});
