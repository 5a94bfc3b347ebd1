import { defineConfig } from 'holdfast';
import { Books, Shop } from './contracts.ts';

export default defineConfig({
  services: {
    shop: { module: './shop.ts', api: Shop, instances: 2 },
    books: { module: './books.ts', api: Books },
  },
  scenario: () => import('./scenario.ts'),
});
