import type { Showcase } from 'holdfast/topology';
import { ToystoreExperiment } from './experiment.ts';

export default {
  introduction: {
    title: 'A toy store that loses no order',
    description:
      'A front end with a cache, a catalog, and three servers that each keep the order book. ' +
      'They elect a leader, and replace it when it dies.',
    question: 'What happens when the leader dies?',
    page: { label: 'Open the toy store', path: '/toystore/' },
    manual: {
      README: 'project/systems/toystore/README.md',
      Guide: 'guides/toystore.md',
      Requirements: 'requirements.md#toystore',
    },
  },
  createExperiment: (context) => new ToystoreExperiment(context),
} satisfies Showcase;
