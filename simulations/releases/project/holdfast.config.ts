import { defineConfig } from 'holdfast';
import { BookkeepingApi, ReleaseTestShopApi } from './contracts.ts';

export default defineConfig({
  services: {
    shop: { module: './shop.ts', api: ReleaseTestShopApi, instances: 2 },
    books: { module: './books.ts', api: BookkeepingApi },
  },
  scenario: () => import('./scenario.ts'),
});
