import type { Showcase } from 'holdfast/topology';
import { demoEntrances } from '../demo/entrances.ts';
import { BarbershopExperiment } from './experiment.ts';

export default {
  introduction: {
    title: 'A barbershop with bookings and chat',
    description:
      'A complete booking site: accounts, a calendar, chat and reports. ' +
      'Four services with their own databases stand behind one gateway.',
    question: 'Do a chat and a deletion survive a crash?',
    page: { label: 'Open the booking page', path: '/barbershop/' },
    manual: { Guide: 'guides/barbershop.md', Requirements: 'requirements.md#barbershop' },
  },
  createExperiment: (context) => new BarbershopExperiment(context),
  demo: demoEntrances,
} satisfies Showcase;
