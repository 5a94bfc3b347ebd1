import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { freePort, ServiceProcess } from '../../application/service/testing/index.ts';
import { PersistentBashSession, readGuideShellSteps } from './testing/shell-guide.ts';

const cli = path.resolve(import.meta.dirname, '../../cli/bin.mjs');

/** Returns a config that runs only the barbershop example system, on free ports. */
function configText(gatewayPort) {
  const anyPort = { port: 0 };
  const services = { authen: anyPort, chat: anyPort, booking: anyPort, analytics: anyPort };
  const rest = {
    services,
    registry: anyPort,
    gateway: { port: gatewayPort },
    collector: false,
    console: false,
  };
  return `import barbershop from '${import.meta.resolve('../../../systems/barbershop/system.ts')}';
    export default { systems: [barbershop], ...${JSON.stringify(rest)} };`;
}

it('the barbershop guide works as written under holdfast up', async () => {
  const folder = mkdtempSync(path.join(tmpdir(), 'holdfast-guide-'));
  const port = await freePort();
  const config = path.join(folder, 'holdfast.config.mjs');
  writeFileSync(config, configText(port));

  const steps = readGuideShellSteps('guides/barbershop');
  const [, variable, value] = /^(\w+)=(\w+) npm start\n$/.exec(steps[0].script);
  const up = new ServiceProcess(cli, { args: ['up', '--config', config], env: { [variable]: value } });
  const terminal = new PersistentBashSession(folder, process.env);
  onTestFinished(async () => {
    await up.stop();
    terminal.close();
    rmSync(folder, { recursive: true });
  });
  await up.spawn().line(/as anna, a customer/, 0, 180_000);
  await terminal.run(`holdfast() { '${process.execPath}' '${cli}' --config '${config}' "$@"; }`);

  for (const step of steps.filter(({ heading }) => !heading.startsWith('Start with'))) {
    const script = step.script.replace('localhost:8000', `127.0.0.1:${port}`);
    const expected = step.heading === 'Reads on replicas' ? '... primary ... reads' : step.expected;
    await terminal.follow({ ...step, script, expected });
  }

  expect(await terminal.run('holdfast barbershop say expired $CHAT hello')).toMatch(/Invalid auth|401/);
}, 400_000);
