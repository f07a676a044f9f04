import { faultCommand, resetOption } from './fault-command.ts';
import { groupWords } from '../../cli/cluster-words.ts';
import { withCompletion, required } from '../../cli/params.ts';

export const partitionCommand = faultCommand({
  kind: 'partition',
  target: withCompletion(
    groupWords,
    required('GROUPS', 'groups of nodes or selectors separated by "/"; or `ring`, or `bridge:NODE`'),
  ),
  words: resetOption,
  replaces: true,
  notes: [
    'Nodes that you do not name form one more group. Clients reach all groups, unless you put clients into one: `client@eu` for those in a region, `client` for all others. Then only these clients reach that group, and they reach no other.',
    'Messages are held back, not lost: they arrive after `heal`, because TCP retransmits them on a real network too. They are dropped only between `up --program` nodes. A new partition replaces the earlier one.',
    '`ring`: each node reaches only its two neighbours; the last node is a neighbour of n1. `bridge:n3`: two halves that cannot reach each other, while n3 reaches both.',
  ],
  examples: [
    { run: 'replab partition n1,n2/n3', does: 'separate n3 from n1 and n2' },
    { run: 'replab partition @leader', does: 'separate the leader from all other nodes' },
    { run: 'replab partition @minority/@majority', does: 'put the leader on the minority side' },
    { run: 'replab partition client,n1/n2,n3', does: 'clients reach only n1' },
    {
      run: 'replab partition @region:eu,client@eu',
      does: 'cut off a region, with the clients in it',
    },
    { run: 'replab partition bridge:n2 --for 2s', does: 'n1 and n3 reach only n2, for two seconds' },
    {
      run: 'replab partition n1 --reset',
      does: "reset n1's connections, and refuse new ones",
    },
  ],
});
