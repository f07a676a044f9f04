import { expect, test } from 'vitest';
import { StoreUsage } from '../../../../src/app/testing/drill/store-usage.ts';
import { hang, onStage, request, stopOf, type Probe, type Stage, type StageOptions } from './stage.ts';
import { after, elapse, nowMs } from './virtual-time.ts';

function toStatement(command: string, kind: string) {
  const [verb, ...keys] = command.split(' ');
  return { kind, verbs: [verb], ...(keys.length > 0 && { keys }) };
}
const sent = (command: string, kind = 'read') => ({ type: 'sent', statement: toStatement(command, kind) });
const committed = (command: string) => ({
  type: 'commit',
  commit: { writes: [toStatement(command, 'write')] },
});

/** Each probe makes the server send the steps that `list` gives for its number. */
const causes =
  (list: (number: number) => readonly object[], tookMs = 0): Probe =>
  async ({ cluster }, { number }) => {
    await elapse(tookMs);
    cluster.gate.holdsBack('a');
    cluster.traced.push(...list(number));
    return 0;
  };

function withUsage<T>(options: StageOptions, work: (usage: StoreUsage, stage: Stage) => Promise<T>) {
  return onStage({ store: 'second', ...options }, async (stage) => {
    const usage = new StoreUsage(stage);
    await usage.learn();
    return await work(usage, stage);
  });
}

test.for<[string, Probe]>([
  ['sends nothing', () => 0],
  ['leaves the commands to the probe', ({ cluster }) => (cluster.traced.push(sent('GET a')), 0)],
  ['skips the third probe', causes((number) => (number === 3 ? [] : [sent('GET a')]))],
  ['skips the first probe', causes((number) => (number === 1 ? [] : [sent('GET a')]))],
  ['sends only a command without a key', causes(() => [sent('PING')])],
  ['sends only a write that fails', causes(() => [sent('SET a', 'write'), { type: 'ended' }])],
])('a scenario is not decided if the server %s', async ([, probe]) => {
  expect(await stopOf(withUsage({ probe }, async () => {}))).toBe(
    'not-decided: the server does not use Redis during each probe',
  );
});

test.for<[string, (number: number) => object, string]>([
  ['a fixed key', () => committed('del orders:list'), 'DEL orders:list'],
  ['a key with an id', (number) => sent(`GET order:a${number}f:name`), 'GET order:*:name'],
  ['a key with a random end', (number) => sent(`GET lock:${'xyz'[number - 1]}`), 'GET lock:*'],
  ['a numbered key', (number) => sent(`GET k${number}`), 'GET k*'],
  ['a script', (number) => committed(number === 1 ? 'eval jobs' : 'evalsha jobs'), 'EVAL jobs'],
])('a command with %s is missed under the name that three probes share', async ([, step, name]) => {
  const probe = causes((number) => (number <= 3 ? [step(number)] : []));
  expect(await stopOf(withUsage({ probe }, (usage) => usage.require()))).toBe(
    `not-decided: without a fault, probes no longer cause ${name}`,
  );
});

test.for([
  [6, false],
  [7, true],
] as const)(
  'the use is as usual if three probes in a row cause the commands: probe %i lacks one',
  async ([gap, isUsual]) => {
    const probe = causes((number) => (number === gap ? [] : [sent('GET a')]));
    expect(await withUsage({ probe }, (usage) => usage.isAsUsual())).toBe(isUsual);
  },
);

test('a command counts although its probe is slow', async () => {
  const probe = causes(() => [sent('GET a')], 1000);
  expect(await withUsage({ probe }, async (usage) => [await usage.require(), nowMs() < 10_000])).toEqual([
    undefined,
    true,
  ]);
});

test('a crash ends the waits, and is no irregular use', async () => {
  const probe: Probe = (stage) => (stage.server.isUp ? request(stage) : hang());
  await withUsage({ probe, gate: { readOnly: 1 } }, async (usage, { server }) => {
    const beganMs = nowMs();
    server.exit = 1;
    await usage.require();
    await usage.requireNoneReadOnly(4000);
    expect(await usage.isAsUsual()).toBe(false);
    expect(nowMs() - beganMs).toBeLessThan(1000);
  });
});

const onlyReads = 'the probe makes the server only read from Redis, so its writes are untested';
const ownCommands = 'the probe uses Redis itself, and its commands can hide that those of the server fail';

test.for<[string, StageOptions, boolean, string[]]>([
  ['writes in each probe', { probe: request }, true, []],
  ['only reads', { probe: causes(() => [sent('GET a')]) }, false, [onlyReads]],
  [
    'fills its cache once',
    { probe: causes((n) => [sent('GET a'), ...(n === 1 ? [committed('SET a')] : [])]) },
    false,
    [],
  ],
  ['shares the store with its probe', { probe: request, gate: { fromProbes: 1 } }, true, [ownCommands]],
])('the caveats for a server that %s', async ([, options, writes, caveats]) => {
  expect(await withUsage(options, async (usage) => [usage.writes, usage.caveats])).toEqual([writes, caveats]);
});

test.for([
  ['has none', 0, null, 0],
  ['closes it in time', 900, null, 4],
  ['keeps it', Infinity, 'not-decided: probes pass, but the server keeps a connection that got READONLY', 9],
] as const)(
  'probes go on while a connection that got READONLY is open: the server %s',
  async ([, closeMs, stop, probes]) => {
    await onStage({ gate: { readOnly: closeMs === 0 ? 0 : 1 } }, async (stage) => {
      after(closeMs, () => (stage.cluster.gate.readOnly = 0));
      expect(await stopOf(new StoreUsage(stage).requireNoneReadOnly(2200))).toBe(stop);
      expect(stage.prober.probes).toHaveLength(probes);
    });
  },
);
