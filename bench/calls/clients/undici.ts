import { Pool } from 'undici';
import { benchCallsInFlight, checkEchoResponse, runClosedCallLoop } from '../loop.ts';

const pool = new Pool(`http://127.0.0.1:${process.argv[2]}`, { connections: benchCallsInFlight });

await runClosedCallLoop(async () => {
  const { body } = await pool.request({ method: 'GET', path: '/echo?msg=hello' });
  checkEchoResponse(await body.json());
});
