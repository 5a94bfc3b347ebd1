import type { Showcase } from 'holdfast/topology';
import { demoEntrances } from '../demo/entrances.ts';
import { BarbershopExperiment } from './experiment.ts';
import { GatewayLesson } from './gateway-lesson.ts';
import { TwoPhaseCommitLesson } from './two-phase-lesson.ts';

export default {
  introduction: {
    title: 'A barbershop with bookings and chat',
    description:
      'A complete booking site: accounts, a calendar, chat and reports. ' +
      'Four services with their own databases stand behind one gateway.',
    question: 'Do a chat and a deletion survive a crash?',
    page: { label: 'Open the booking page', path: '/barbershop/' },
    manual: {
      README: 'project/systems/barbershop/README.md',
      Guide: 'guides/barbershop.md',
      Requirements: 'requirements.md#barbershop',
    },
  },
  createExperiment: (context) => new BarbershopExperiment(context),
  lessons: {
    gateway: {
      question: 'How does a gateway protect its clients?',
      description:
        'Every request passes the gateway, which chooses an instance for it. ' +
        'It works around an instance that is slow or broken, and refuses what is too much.',
      createExperiment: (context) => new GatewayLesson(context),
    },
    'two-phase-commit': {
      question: 'How do three services delete a user together?',
      description:
        'Accounts, chats and bookings are in three databases. The gateway coordinates a two-phase commit: ' +
        'first each service promises that it can delete, and only then does any of them do it.',
      createExperiment: (context) => new TwoPhaseCommitLesson(context),
    },
  },
  demo: demoEntrances,
} satisfies Showcase;
