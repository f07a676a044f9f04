import {
  appendFileSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { copyRecording, hasRecording, readRecording } from '../../src/cluster/recording/read-recording.ts';
import type { Recording } from '../../src/cluster/recording/recording.ts';
import type { Snapshot } from '../../src/model/snapshot.ts';
import { tempDir } from '../support/until.ts';
import { allMessages, dirOf } from './recorded.ts';
import { cluster } from './replab.ts';

const isAscending = (times: readonly number[]): boolean =>
  times.every((ms, i) => i === 0 || ms >= times[i - 1]!);
const whole = (recording: Recording) => ({
  ...recording,
  readMessages: allMessages(recording),
  readAnswers: recording.readAnswers(),
  readTraffic: recording.readTraffic(),
});

test('one axis goes on after `reset` and `down --keep`, also if the machine has restarted', async () => {
  const shell = await cluster('--nodes', '2', '--sync', '1');
  const { ok, json } = shell;
  await ok('put', 'x', 'first');
  await ok('reset');
  await ok('put', 'x', 'second');
  await ok('down', '--keep');
  // After a restart, the monotonic clock has another zero.
  const path = join(dirOf(shell), 'cluster.json');
  const record = JSON.parse(readFileSync(path, 'utf8')) as { recording: { zeroMs: number } };
  record.recording.zeroMs += 1e9;
  writeFileSync(path, JSON.stringify(record));
  await ok('up');
  await ok('put', 'x', 'third');
  await ok('isolate', 'n2');
  const seen = await json<Snapshot>('status');
  await ok('down', '--keep');

  const recording = readRecording(dirOf(shell));
  const { events, snapshots, histories, gaps, endMs } = recording;
  const writes = histories.flatMap(({ history, beganMs }) =>
    history.operations.map(({ input, startMs }) => ({ what: input as string, ms: beganMs + startMs! })),
  );
  const story = [
    ...events
      .filter(({ name }) => ['up', 'reset', 'down'].includes(name))
      .map(({ name, tMs }) => ({ what: name, ms: tMs })),
    ...writes,
    ...allMessages(recording).flatMap(({ class: kind, operations, text, sentMs }) =>
      kind === 'append' && operations.length > 0 ? [{ what: text.split(': ')[1], ms: sentMs }] : [],
    ),
  ];
  expect([...new Set(story.toSorted((a, b) => a.ms - b.ms).map(({ what }) => what))].join(', ')).toBe(
    'up, first, x = first, reset, second, x = second, down, third, x = third',
  );
  expect(histories.map(({ name, history }) => [name, history.operations.length])).toEqual([
    ['manual', 1],
    ['manual', 2],
  ]);
  expect([
    gaps,
    isAscending([...events.map(({ tMs }) => tMs), endMs]),
    isAscending(snapshots.map(({ tMs }) => tMs)),
  ]).toEqual([[], true, true]);

  const shown = snapshots.findLast(
    ({ tMs, faults }) => tMs > 0 && faults.length > 0 && faults[0]!.text === 'isolate n2',
  )!;
  expect(snapshots.map(({ health }) => health)).toContainEqual(seen.health);
  expect(shown.faults[0]!.sinceMs).toBeGreaterThan(writes[2]!.ms - 1);
  expect(shown.faults[0]!.sinceMs).toBeLessThan(events.find(({ name }) => name === 'isolate')!.tMs + 1);
  expect(shown.addresses).toBe(snapshots.at(-2)!.addresses);
});

test('a healthy cluster loses no message while its nodes start or stop', async () => {
  const shell = await cluster('--mode', 'leaderless');
  await shell.ok('reset');
  await shell.ok('down', '--keep');
  const recording = readRecording(dirOf(shell));
  const wasUp = (id: string, ms: number): boolean =>
    recording.events.findLast(
      ({ name, node, tMs }) =>
        tMs <= ms && (['up', 'reset', 'down'].includes(name) || (name === 'started' && node === id)),
    )!.name === 'started';
  const messages = allMessages(recording);
  expect(messages.length).toBeGreaterThan(10);
  // A message that is under way when `reset` begins is really lost, so only the others count.
  expect(messages.filter(({ to, sentMs, outcome: fate }) => fate === 'lost' && !wasUp(to, sentMs))).toEqual(
    [],
  );
});

test('a copy equals the recording and has no secret; damaged files give gaps', async () => {
  const shell = await cluster('--nodes', '2', '--sync', '1');
  await shell.ok('put', 'x', '1');
  await shell.ok('load', 'register', '--for', '100ms');
  await shell.ok('down', '--keep');
  const dir = dirOf(shell);
  const createCopy = (): string => {
    const to = join(tempDir(), 'copy');
    expect(hasRecording(to)).toBe(false);
    copyRecording(dir, to);
    expect(hasRecording(to)).toBe(true);
    return to;
  };
  const copy = createCopy();
  const original = readRecording(dir);
  expect(whole(readRecording(copy))).toEqual(whole(original));
  expect(original.histories.map(({ name }) => name)).toEqual(['manual', 'l1']);
  const { token } = JSON.parse(readFileSync(join(dir, 'cluster.json'), 'utf8')) as { token: string };
  const files = readdirSync(copy, { recursive: true, encoding: 'utf8' }).filter((name) =>
    name.endsWith('json'),
  );
  for (const name of files) {
    expect(readFileSync(join(copy, name), 'utf8')).not.toContain(token);
    expect(statSync(join(copy, name)).mode & 0o077).toBe(0);
  }

  for (const name of files.filter((one) => one.endsWith('.ndjson')))
    appendFileSync(join(copy, name), '{"torn');
  const gaps = ['l1', 'manual'].map(
    (name) => `The last line of the history ${name} is incomplete, and left out.`,
  );
  expect(whole(readRecording(copy))).toEqual({ ...whole(original), gaps });

  const damage = (name: string, change: (path: string) => void): Recording => {
    const to = createCopy();
    change(join(to, name));
    return readRecording(to);
  };
  const spoilLine = (path: string): void => {
    const lines = readFileSync(path, 'utf8').split('\n');
    writeFileSync(path, lines.with(1, lines[1]!.slice(0, -2)).join('\n'));
  };
  expect(damage('events.ndjson', spoilLine).gaps).toEqual(['The file of events lacks 1 event.']);
  expect(damage('events.ndjson', (path) => truncateSync(path, 1000)).gaps).toContainEqual(
    expect.stringMatching(/^The last events are missing/),
  );
  expect(damage('history/l1.ndjson', spoilLine).gaps).toEqual([
    expect.stringMatching(/^The history l1 is left out, because line 2/),
  ]);
  expect(damage('recording/snapshots.1.ndjson', spoilLine).gaps).toEqual([
    expect.stringMatching(/^Snapshots are missing after .* damaged/),
  ]);
  expect(damage('recording/n2.1.ndjson', spoilLine).gaps).toEqual([
    expect.stringMatching(/messages of n2 are missing between .* damaged/),
  ]);
  const blind = damage('recording/n2.1.ndjson', (path) => rmSync(path));
  expect(blind.gaps).toEqual([expect.stringMatching(/messages of n2 are missing/)]);
  expect(new Set(allMessages(blind).flatMap(({ to, outcome: fate }) => (to === 'n2' ? [fate] : [])))).toEqual(
    new Set(['unknown']),
  );
  expect(() => damage('recording/about.json', (path) => truncateSync(path, 20))).toThrow(
    expect.objectContaining({ code: 'recording-unreadable' }),
  );
});

test('with `--recording off` only events and histories are kept', async () => {
  const shell = await cluster('--nodes', '2', '--recording', 'off');
  await shell.ok('put', 'x', '1');
  const recording = readRecording(dirOf(shell));
  expect(recording.gaps).toEqual([expect.stringContaining('`--recording off`')]);
  expect(recording.events.map(({ name }) => name)).toContain('ready');
  expect(recording.histories).toHaveLength(1);
  expect(readdirSync(join(dirOf(shell), 'recording'))).toEqual([]);
});
