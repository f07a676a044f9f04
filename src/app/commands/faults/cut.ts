import { faultCommand, resetOption } from './fault-command.ts';
import { required } from '../../cli/params.ts';

export const cutCommand = faultCommand({
  kind: 'cut',
  target: required('FROM:TO', 'the sender and the receiver: nodes, selectors, `client` or `client@eu`'),
  words: resetOption,
  notes: [
    'A cut is a one-way partition: messages from FROM to TO are blocked, but not the reverse. You can add several cuts.',
  ],
  examples: [
    { run: 'replab cut n1:n2', does: 'block messages from n1 to n2' },
    {
      run: 'replab cut @leader:@followers --for 2s',
      does: "block the leader's messages to followers for two seconds",
    },
    { run: 'replab cut @region:eu:@region:us', does: 'block messages from region eu to region us' },
    { run: 'replab cut client:@leader', does: 'block client requests to the leader' },
  ],
});
