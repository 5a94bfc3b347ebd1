import { defineConfig } from 'holdfast';
import barbershop from './systems/barbershop/system.ts';
import echo from './systems/echo/system.ts';
import kvs from './systems/kvs/system.ts';
import toystore from './systems/toystore/system.ts';

/** What `npm start` runs on this machine. */
export default defineConfig({
  systems: [echo, kvs, toystore, barbershop],
  services: {
    'echo-a': { instances: 2 },
  },
});
