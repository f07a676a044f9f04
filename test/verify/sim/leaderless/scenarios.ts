/**
 * Scripted runs that each show one behaviour of leaderless replication, such as read repair. Tests compare their text
 * with golden files. In that text, a "home" is a natural replica of a key.
 */
import type { Outcome } from '../../../../src/replication/requests/request.ts';
import { type Scenario, type ScenarioCluster, ScenarioRunner } from '../scenario-runner.ts';
import type { LeaderlessStatus } from '../../../../src/replication/leaderless/status.ts';
import { LeaderlessJudge } from '../../../../src/verify/sim/leaderless/judge.ts';
import { LeaderlessOperator } from '../../../../src/verify/sim/leaderless/operator.ts';
import { leaderlessWords } from '../../../../src/verify/sim/leaderless/words.ts';
import { runnableModes } from '../../../../src/replication/replicas.ts';

type LeaderlessStage = ScenarioRunner<LeaderlessStatus, LeaderlessOperator>;

interface Scenario extends ScenarioCluster {
  play(stage: LeaderlessStage): void;
}

const three = ['n1', 'n2', 'n3'] as const;

const scenarios: readonly Scenario[] = [
  {
    name: 'a-home-misses-a-write',
    nodes: three,
    options: { 'read-repair': 'async' },
    play(stage) {
      stage.begin();
      stage.say(
        'Each key is on all three nodes, and writes and reads wait for two of them. n3 is down when x is written. ' +
          'n1 makes the version n1:1, which means the first write of its disk in the partition of x. Left: virtual ' +
          'milliseconds. Heartbeats are not shown.',
      );
      stage.kill('n3');
      stage.request('n1', { op: { kind: 'put', key: 'x', value: 'red' }, client: 'ann' });
      stage.run(30);
      stage.say('n3 returns, and lacks the write. A read of n3 alone shows it.');
      stage.start('n3');
      stage.run(100);
      stage.request('n1', { op: { kind: 'get', key: 'x' }, replicas: ['n3'] });
      stage.run(30);
      stage.say(
        'A read of two replicas meets at least one that has the write. Each replica that answers with less gets what it ' +
          'lacks. The client does not wait for that.',
      );
      stage.request('n1', { op: { kind: 'get', key: 'x' } });
      stage.run(30);
      stage.request('n1', { op: { kind: 'get', key: 'x' }, replicas: ['n3'] });
      stage.run(30);
      stage.whole();
    },
  },
  {
    name: 'a-hint-and-a-tombstone',
    nodes: [...three, 'n4'],
    options: { sloppy: 'on', w: 'all' },
    play(stage) {
      stage.begin();
      stage.request('n1', { op: { kind: 'put', key: 'basket', value: 'milk' }, client: 'ann' });
      stage.run(30);
      stage.say(
        'n3 is down when the key is deleted. n4 stands in for it, and keeps the tombstone as a hint.',
      );
      stage.kill('n3');
      stage.runUntil('n1', ({ suspects }) => suspects.length > 0);
      stage.request('n1', { op: { kind: 'del', keys: ['basket'] } });
      stage.run(1000);
      stage.say('n4 hands the hint over when it hears n3 again.');
      stage.start('n3');
      stage.runUntil('n4', ({ hints }) => hints.delivered > 0);
      stage.say('Equal roots show n1 that all homes have the deletion, so it collects the tombstone.');
      stage.operator.repair('n1');
      stage.runUntil('n1', ({ tombstones }) => tombstones === 0);
    },
  },
  {
    name: 'two-clients-write-at-once',
    nodes: three,
    options: {},
    play(stage) {
      let context = '';
      const remember = (outcome: Outcome | null): void => {
        if (outcome?.type === 'ok') context = outcome.context!;
      };
      stage.begin();
      stage.say(
        'Ann and Bob write x at two nodes at the same time. Neither has read the value of the other, so no value may ' +
          'replace the other one.',
      );
      stage.request('n1', { op: { kind: 'put', key: 'x', value: 'milk' }, client: 'ann' });
      stage.request('n2', { op: { kind: 'put', key: 'x', value: 'eggs' }, client: 'bob' });
      stage.run(30);
      stage.say(
        'Ann reads both values. The answer also has a context, which names the versions that she has seen now.',
      );
      stage.request('n1', { op: { kind: 'get', key: 'x' } }, remember);
      stage.run(30);
      stage.say('She merges the values, and sends the context with her write. So it replaces both versions.');
      const op = { kind: 'put', key: 'x', value: 'milk+eggs' } as const;
      stage.request('n3', { op, client: 'ann', context });
      stage.run(30);
      stage.whole();
    },
  },
  {
    name: 'a-node-without-the-key',
    nodes: [...three, 'n4', 'n5'],
    options: {},
    play(stage) {
      stage.begin();
      stage.say(
        'The homes of x are n5, n3 and n2. A client writes x at n1, which has no such key. Versions are named after the ' +
          'disk that keeps them, so n1 forwards the write to the first home. The client gave neither a name nor a ' +
          'context, as a client of Redis would. So n5 first reads what the write is to replace.',
      );
      stage.put('n1', 'x', 'red');
      stage.run(40);
      stage.say(
        'n5 dies. Until n1 suspects it, n1 forwards to it, and cannot know what became of the write.',
      );
      stage.kill('n5');
      stage.put('n1', 'x', 'blue');
      stage.run(5500);
      stage.say('Now n1 suspects n5, and asks the next home.');
      stage.put('n1', 'x', 'green');
      stage.run(40);
      stage.say('n5 returns. A read brings it the write that it has missed.');
      stage.start('n5');
      stage.run(300);
      stage.get('n1', 'x');
      stage.run(40);
      stage.whole();
    },
  },
];

export const leaderlessScenarios: readonly Scenario[] = scenarios.map((scenario) => ({
  name: scenario.name,
  tell() {
    const stage = leaderlessStage(scenario);
    scenario.play(stage);
    return stage.dialogue.text();
  },
}));

/** Creates the world for a scenario of this mode. */
function leaderlessStage(cluster: ScenarioCluster): LeaderlessStage {
  return new ScenarioRunner({ mode: runnableModes.leaderless, words: leaderlessWords }, cluster, (world) => {
    const judge = new LeaderlessJudge(world);
    return { judge, operator: new LeaderlessOperator(world, judge) };
  });
}
