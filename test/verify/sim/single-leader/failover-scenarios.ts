/** Scripted runs that each show one rule of elections under `failover=quorum`. `say` adds the explanation to their text. */
import { diskOf, type NodeId } from '../../../../src/replication/node-id.ts';
import type { SingleLeaderScenario, SingleLeaderStage } from './stage.ts';

const three = ['n1', 'n2', 'n3'] as const;

export const failoverScenarios: readonly SingleLeaderScenario[] = [
  {
    name: 'a-majority-elects-a-leader',
    nodes: three,
    options: { sync: '1', failover: 'quorum', 'election-timeout': '600ms' },
    play(stage) {
      stage.begin();
      stage.say('n1 acknowledges a write that n3 has and n2 lacks. Then n1 dies.');
      stage.fault({ kind: 'cut', from: ['n1'], to: ['n2'] });
      stage.put('n1', 'x', '1');
      stage.run(350);
      stage.kill('n1');
      stage.heal();
      stage.say(
        'A follower that hears no leader first polls the others, which changes nothing. A node says yes only if ' +
          'it hears no leader either, and if the log of the candidate is not behind its own. So only n3 can win.',
      );
      stage.runUntil('n3', ({ established }) => established);
      stage.get('n3', 'x');
      stage.run(50);
      stage.say('n1 returns, learns of the new epoch, and follows.');
      stage.start('n1');
      stage.run(1000);
      stage.whole();
    },
  },
  {
    name: 'copies-of-an-older-epoch-are-not-enough',
    nodes: [...three, 'n4', 'n5'],
    options: { sync: '2', failover: 'quorum' },
    play(stage) {
      const write = { op: { kind: 'put', key: 'x', value: '1' }, client: 'alice', seq: 1 } as const;
      stage.begin();
      stage.say('With sync=2 a write needs three of the five disks. This one reaches only n1 and n2.');
      loseEntries(stage, 'n1', ['n3', 'n4', 'n5']);
      stage.request('n1', write);
      stage.run(20);
      stage.say('n5 wins the votes of n3 and n4. It dies when only its own log has the start of its epoch.');
      elect(stage, 'n5', 2);
      stage.kill('n5');
      stage.heal();
      stage.say('n1 wins the next election. Its entries now reach only n3.');
      loseEntries(stage, 'n1', ['n2', 'n4']);
      elect(stage, 'n1', 3);
      stage.run(30);
      stage.say(
        'The client repeats its write. Three disks have it, and n1 knows that. But n1 does not answer, because ' +
          'only two disks have the start of its epoch.',
      );
      stage.request('n1', write);
      stage.run(100);
      stage.say(
        'n1 and n3 die. The log of n5 ends in a later epoch than that of n2, so n2 votes for n5, and discards ' +
          'the write. An acknowledgement would have been wrong.',
      );
      stage.kill('n1');
      stage.kill('n3');
      stage.heal();
      stage.start('n5');
      elect(stage, 'n5', 4);
      stage.runUntil('n5', ({ established }) => established);
      stage.get('n5', 'x');
      stage.run(20);
    },
  },
  {
    name: 'an-empty-disk-does-not-vote',
    nodes: three,
    options: { sync: 'majority', failover: 'quorum', lease: 'off' },
    play(stage) {
      stage.begin();
      stage.say('n1 dies. n2 is elected with the vote of n3, and both store a write.');
      stage.kill('n1');
      elect(stage, 'n2', 2);
      stage.put('n2', 'x', '1');
      stage.run(50);
      stage.say(
        'n2 dies, and n3 loses its disk, with the vote and the write. n1 returns and believes that it still ' +
          'leads. n3 follows it. They are two of three nodes, but the new disk n3.2 is not a voter, so n1 ' +
          'acknowledges nothing, and steps down after a timeout.',
      );
      stage.kill('n2');
      stage.kill('n3');
      stage.wipe('n3');
      stage.start('n3');
      stage.start('n1');
      stage.put('n1', 'x', '2');
      stage.runUntil('n1', ({ role }) => role === 'follower');
      stage.run(10);
      stage.say(
        'n2 returns. Together with n1 it removes the old disk of n3 from the voters. Only then does it add the ' +
          'new disk. The acknowledged write has survived.',
      );
      stage.start('n2');
      stage.run(1500);
      stage.get('n3', 'x');
      stage.run(20);
      stage.whole();
    },
  },
];

function elect(stage: SingleLeaderStage, node: NodeId, number: number): void {
  stage.command(node, { kind: 'promote', epoch: { number, disk: diskOf(node) } });
  stage.runUntil(node, ({ role, epoch }) => role === 'leader' && epoch.number === number);
}

/** Drops all log entries on these links. Heartbeats and votes still arrive. */
function loseEntries(stage: SingleLeaderStage, from: NodeId, to: readonly NodeId[]): void {
  const noOtherFaults = { delayMs: 0, jitterMs: 0, bytesPerSecond: null, duplicate: 0, reorder: 0 };
  stage.fault({
    kind: 'link',
    from: [from],
    to,
    both: false,
    ...noOtherFaults,
    loss: 1,
    lanes: [],
    classes: ['append'],
  });
}
