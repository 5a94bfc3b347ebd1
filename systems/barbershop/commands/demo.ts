import type { SystemCommand } from 'holdfast/topology';
import { demoSignInHint, loadDemoData } from '../demo/demo.ts';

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

    const outcome = await loadDemoData(context);
    if ('refusal' in outcome) {
      context.complain(outcome.refusal);
      return 1;
    }
    context.print(`Sign in as ${demoSignInHint}`);
    if (outcome.ownerHint !== undefined) context.print(outcome.ownerHint);
    return 0;
  },
};
