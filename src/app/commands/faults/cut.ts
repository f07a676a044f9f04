import { faultCommand, resetOption } from './fault-command.ts';
import { required } from '../params.ts';

export const cutCommand = faultCommand({
  kind: 'cut',
  target: required(
    'FROM:TO',
    'the sender and the receiver that hears nothing: nodes, selectors, `client` or `client@eu`',
  ),
  words: resetOption,
  notes: [
    'A cut works in one direction: TO hears nothing from FROM, but FROM still hears TO. You can add several cuts.',
  ],
  examples: [
    { run: 'replab cut n1:n2', does: 'n2 hears nothing from n1' },
    { run: 'replab cut @leader:@followers --for 2s', does: 'no follower hears the leader for two seconds' },
    { run: 'replab cut @region:eu:@region:us', does: 'the nodes in us hear nothing from the nodes in eu' },
    { run: 'replab cut client:@leader', does: 'the leader hears nothing from clients' },
  ],
});
