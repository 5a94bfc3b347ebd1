import { defineConfig } from 'holdfast/topology';

export default defineConfig({
  services: {
    quotes: { module: './app/quotes.ts', instances: 2 },
    prices: { module: './app/prices.ts', instances: 2 },
  },
  drill: { clients: () => import('./app/drill.ts') },
  try: ['curl "{gateway}/quotes/tea?quantity=3"'],
});
