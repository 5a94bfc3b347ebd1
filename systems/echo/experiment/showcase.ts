import type { Showcase } from 'holdfast/topology';
import { EchoExperiment } from './experiment.ts';

export default {
  introduction: {
    title: 'Two services, one call',
    description:
      'Service B passes your message to service A, which sends it back. ' +
      'When A is slow or down, B waits a second at most, says so, and stays up.',
    question: 'What does B do when A fails?',
    page: { label: 'Call B', path: '/echo-b/call-echo?msg=hello' },
    manual: {
      README: 'project/systems/echo/README.md',
      Guide: 'guides/echo.md',
      Requirements: 'requirements.md#echo',
    },
  },
  createExperiment: (context) => new EchoExperiment(context),
} satisfies Showcase;
