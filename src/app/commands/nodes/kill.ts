import { nodeActionCommand } from './node-action.ts';
import { flag } from '../../cli/params.ts';
import { advise } from '../../../lib/advice.ts';

export const killCommand = nodeActionCommand({
  action: 'kill',
  summary: 'crash nodes as if their machines had failed (SIGKILL)',
  notes: [
    'In-flight messages are lost, and the output counts them. The disk is kept for the next `start`.',
    '`--process`: only the process dies (kill -9). Messages that it had sent still arrive, and the operating system keeps the data that it had written.',
    '`--wipe`: the node also loses its disk. It restarts with an empty disk and a new disk ID, and receives the log from the leader. In leaderless mode, it gets each key when a client reads or writes it. Writes that only the old disk had are lost.',
  ],
  options: {
    process: flag('simulate a process crash instead of a machine failure'),
    wipe: flag("also erase the node's disk"),
  },
  params: (given) => ({ process: given['process'] === true, wipe: given['wipe'] === true }),
  examples: [
    { run: 'replab kill n2', does: 'kill one node' },
    { run: 'replab kill leader', does: 'kill the leader' },
    { run: 'replab kill n3 --process', does: 'kill only the process: no messages or data are lost' },
    { run: 'replab kill n3 --wipe', does: 'kill the node and erase its disk' },
  ],
  done: 'killed',
  already: 'was not running',
  mayStopWrites: true,
  next: ({ name }, nodes, remedies) => [advise('status', name), ...remedies, advise('start', name, [nodes])],
});
