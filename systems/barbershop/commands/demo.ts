import type { SystemCommand } from 'holdfast/topology';
import { demoSignInHint, demoSkippedMessage, loadDemoData } from '../demo/demo.ts';

/**
 * `holdfast barbershop demo`: loads the demo data into a deployment. Locally, `holdfast up` loads it instead.
 */
export const demoCommand: SystemCommand = {
  name: 'demo',
  summary: 'add demo users, chats and appointments, unless there are barbers already',
  async run(context) {
    if (context.args.length > 0) {
      context.complain('This command takes no arguments: npx holdfast barbershop demo');
      return 2;
    }

    if (await loadDemoData(context)) {
      context.print(`Sign in as ${demoSignInHint}`);
      return 0;
    }
    context.complain(demoSkippedMessage);
    return 1;
  },
};
