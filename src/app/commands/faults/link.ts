import { lanes, builtInClasses } from '../../../replication/messages/message-class.ts';
import { fixed, listOf } from '../../cli/completes.ts';
import { faultCommand } from './fault-command.ts';
import { withCompletion, flag, required, text } from '../../cli/params.ts';
import { measuredNames } from '../../../model/measured-latency.ts';

export const linkCommand = faultCommand({
  kind: 'link',
  target: required('FROM:TO', 'the sender and the receiver: nodes, selectors, `client` or `client@eu`'),
  words: {
    both: flag('affect both directions'),
    delay: text('DURATION', 'delay each message, preserving order'),
    jitter: text('DURATION', 'vary the delay by up to this much either way, preserving order'),
    latency: withCompletion(
      fixed(...measuredNames),
      text(
        measuredNames.join('|'),
        'sample delays from a production latency distribution; may reorder messages',
      ),
    ),
    scale: text('FACTOR', 'multiply the delays of --latency'),
    bandwidth: text('RATE', 'limit total bandwidth, such as 1MB/s or 50KB/s'),
    loss: text('PERCENT', 'drop this percentage of messages; clients see retransmission delays instead'),
    duplicate: text('PERCENT', 'deliver this percentage of messages twice'),
    reorder: text('PERCENT', 'deliver this percentage of messages out of order'),
    lane: withCompletion(
      listOf(...lanes),
      text('LANES', `affect only messages in these lanes: ${lanes.join(', ')}`),
    ),
    class: withCompletion(
      listOf(...builtInClasses),
      text('CLASSES', 'affect only messages of these types, such as append or append,ack'),
    ),
  },
  replaces: true,
  notes: [
    'Messages between nodes can be lost, duplicated and reordered. Clients use TCP, which retransmits, so they see a loss as a pause of 200 ms, 400 ms and so on.',
    'A new link fault replaces an earlier one between the same two endpoints if `--both`, `--lane` and `--class` are the same. With --add both stay active: their delays add up, and the lower bandwidth applies. The delay is added to the latency between regions. After `heal`, messages in flight arrive immediately, in order.',
    '`--latency` uses the distributions of `replab pbs`: a slow one for writes (the types store and append), and a fast one for all other messages.',
    'Which messages are lost depends on the fault ID and on the messages, not on time: the same script loses the same messages.',
  ],
  mainOptions: ['delay', 'jitter', 'loss', 'bandwidth', 'both', 'for'],
  examples: [
    { run: 'replab link n1:n2 --delay 50ms', does: 'messages from n1 to n2 take 50 ms longer' },
    {
      run: 'replab link n1:n2 --both --delay 50ms --jitter 5ms',
      does: '45 to 55 ms in each direction; about 100 ms for a round trip',
    },
    {
      run: 'replab link @leader:@followers --bandwidth 1MB/s',
      does: 'each follower receives at most 1 MB/s',
    },
    { run: 'replab link n1:n3 --loss 1% --class append', does: 'n3 loses one append message in a hundred' },
    { run: 'replab link client:n1 --loss 1% --for 2s', does: 'clients of n1 wait for retransmissions' },
  ],
});
