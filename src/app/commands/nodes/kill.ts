import { nodeActionCommand } from './node-action.ts';
import { flag } from '../params.ts';
import { advise } from '../../../lib/advice.ts';

export const killCommand = nodeActionCommand({
  action: 'kill',
  summary: 'kill nodes as if their machines failed: SIGKILL, and their messages in flight are lost',
  notes: [
    'The disk is kept, and `start` starts the node again with it. The answer says how many messages were lost in flight.',
    '`--process`: only the process ends (kill -9). Messages that it had sent still arrive, and the operating system keeps the data that it had written.',
    '`--wipe`: the node also loses its disk. It starts again with an empty disk and a new disk id, and receives the log from the leader. Without a leader, it gets each key when a client reads or writes it. Writes that only the old disk had are lost.',
  ],
  options: {
    process: flag('kill only the process, not its machine'),
    wipe: flag('also replace the disk by an empty one'),
  },
  params: (given) => ({ process: given['process'] === true, wipe: given['wipe'] === true }),
  examples: [
    { run: 'replab kill n2', does: 'kill one node' },
    { run: 'replab kill @leader', does: 'kill the leader' },
    { run: 'replab kill n3 --process', does: 'kill only the process: no message and no data are lost' },
    { run: 'replab kill n3 --wipe', does: 'kill the node and lose its disk' },
  ],
  done: 'killed',
  already: 'was not running',
  mayStopWrites: true,
  next: ({ name }, nodes, remedies) => [advise('status', name), ...remedies, advise('start', name, [nodes])],
});
