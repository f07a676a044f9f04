import { faultCommand, resetOption } from './fault-command.ts';
import { required } from '../../cli/params.ts';

export const isolateCommand = faultCommand({
  kind: 'isolate',
  target: required('NODE', 'a node, or a selector that matches one'),
  words: resetOption,
  notes: ['To cut off the clients too, use `partition` or `cut`.'],
  examples: [
    { run: 'replab isolate n3', does: 'cut n3 off from the other nodes' },
    { run: 'replab isolate n3 --for 2s', does: 'isolate n3 for two seconds' },
    {
      run: 'replab isolate @leader',
      does: 'cut the leader off from its followers, but not from its clients',
    },
  ],
});
