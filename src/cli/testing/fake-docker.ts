// A fake `docker compose` for drills. Containers are entries of containers.json in the working folder, a
// one-off container is a plain process, and each command that changes something is appended to commands.log.

import { spawnSync } from 'node:child_process';
import { appendFileSync, readFileSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

const [, command = '', ...args] = process.argv.slice(2);
const states: Record<string, string> = JSON.parse(readFileSync('containers.json', 'utf8'));
const names = args.filter((each) => each in states);
const results: Record<string, string> = { kill: 'exited', stop: 'exited', pause: 'paused' };

if (command === 'config') console.log(Object.keys(states).join('\n'));
else if (command === 'ps') {
  for (const Service of names.length > 0 ? names : Object.keys(states)) {
    const State = states[Service];
    console.log(JSON.stringify({ Project: 'shop', Service, State, Health: '' }));
  }
} else if (command === 'run') {
  const [name = '', value] = String(args[args.indexOf('-e') + 1]).split('=');
  const program = [
    fileURLToPath(new URL('../bin.mjs', import.meta.url)),
    ...args.slice(args.indexOf('drill')),
  ];
  const env = { ...process.env, [name]: value };
  process.exit(spawnSync(process.execPath, program, { stdio: 'inherit', env }).status ?? 1);
} else {
  appendFileSync('commands.log', `${[command, ...args].join(' ')}\n`);
  for (const name of names) states[name] = results[command] ?? 'running';
  writeFileSync('containers.json', JSON.stringify(states));
}
