import type { Showcase } from 'holdfast/topology';
import { KvsExperiment } from './experiment.ts';

export default {
  introduction: {
    title: 'A key-value store in three copies',
    description:
      'Each copy, called a replica, accepts writes even when it is cut off from the others. ' +
      'No client ever reads a value older than one it has seen.',
    question: 'What happens when the network splits?',
    page: { label: 'List the replicas', path: '/kvs-service/view' },
    manual: {
      README: 'project/systems/kvs/README.md',
      Guide: 'guides/kvs.md',
      Requirements: 'requirements.md#kvs',
    },
  },
  createExperiment: (context) => new KvsExperiment(context),
} satisfies Showcase;
