import { defineConfig } from 'holdfast/topology';
import { Mail, Orders, Payments } from './app/contracts.ts';

export default defineConfig({
  services: {
    orders: { module: './app/orders.ts', api: Orders, instances: 2 },
    payments: { module: './app/payments.ts', api: Payments, instances: 2 },
    mail: { module: './app/mail.ts', api: Mail, instances: 2 },
  },
  drill: { clients: () => import('./app/drill.ts') },
  try: [`curl {gateway}/orders -d '{"id":"o1","email":"ada@example.com","cents":250}'`],
});
