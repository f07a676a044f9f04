import type { TraceName } from '../../../../src/replication/protocol.ts';
import type { RefusedCode } from '../../../../src/replication/request.ts';
import { regionActions } from '../../../../src/verify/sim/multi-leader/operator.ts';
import { testSeeds } from '../seeds.ts';

const marks: readonly (TraceName | `refused ${RefusedCode}`)[] = [
  'conflict',
  'handler-failed',
  'rerouted',
  'stamp-ignored',
  'state-merged',
  'salvaged',
  'snapshot-installed',
  'rewound',
  'recovered',
  'refused conflict',
  'refused not-confirmed',
  'refused not-home',
  'refused not-leader',
  'refused bad-edit',
];

testSeeds('multi-leader', {
  marks,
  never: ['stopped', 'hop-limit', 'refused unsupported'],
  actions: regionActions,
  share: 0.5,
});
