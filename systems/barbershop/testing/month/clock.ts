// Preloaded into the shop's process. It shifts the wall clock by the milliseconds in a file.
import { readFileSync } from 'node:fs';

const { now } = Date;
let offsetMs = 0;

function follow(): void {
  const wanted = Number(readFileSync(process.env.CLOCK_FILE, 'utf8'));
  if (wanted === 0 || wanted === offsetMs) return;
  offsetMs = wanted;
  process.stdout.write(`clock shifted by ${offsetMs}\n`);
}

follow();
setInterval(follow, 50).unref();
Date.now = () => now() + offsetMs;
globalThis.Date = new Proxy(Date, {
  construct: (real, args, target) => Reflect.construct(real, args.length > 0 ? args : [real.now()], target),
});
