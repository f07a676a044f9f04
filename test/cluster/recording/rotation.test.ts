import { mkdirSync, readdirSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { readRecording } from '../../../src/cluster/recording/read-recording.ts';
import { readMachineMs } from '../../../src/node/process/recording/recording-clock.ts';
import { LineJournal } from '../../../src/node/process/recording/journal.ts';
import { MessageRecorder } from '../../../src/node/process/recording/message-recorder.ts';
import { tempDir } from '../../support/until.ts';
import { specOf } from '../supervisor/specs.ts';

const mostBytes = 64 * 1024;

test('old messages are deleted, the rest is whole, and a gap says from when on', () => {
  const root = tempDir();
  const place = { dir: join(root, 'recording'), zeroMs: readMachineMs(), mostBytes };
  mkdirSync(place.dir);
  const about = { schema: 'replab.recording/1', spec: specOf('c1', 2), version: '1', originMs: 0 };
  writeFileSync(join(place.dir, 'about.json'), JSON.stringify(about));
  const sentUs: number[] = [];
  for (let life = 0; life < 40; life += 1) {
    const [sender, receiver] = ['n1', 'n2'].map((node) => new MessageRecorder(place, node, undefined));
    for (let i = 0; i < 100; i += 1) {
      sentUs.push(sender!.noteSent('n2', 'ctl', { class: 'heartbeat' }, 0));
      receiver!.noteArrived('n1', 'heartbeat', sentUs.at(-1)!);
    }
    sender!.close();
    receiver!.close();
  }
  const sizes = readdirSync(place.dir).flatMap((name) =>
    name.startsWith('n1.') ? [statSync(join(place.dir, name)).size] : [],
  );
  expect(sizes.reduce((sum, size) => sum + size)).toBeLessThanOrEqual(mostBytes);

  const recording = readRecording(root);
  const messages = recording.readMessages(0, Infinity);
  expect(messages.length).toBeGreaterThan(500);
  expect(messages.map(({ sentMs }) => sentMs)).toEqual(sentUs.slice(-messages.length).map((us) => us / 1000));
  expect(new Set(messages.map(({ outcome: fate }) => fate))).toEqual(new Set(['delivered']));
  expect(recording.gaps.filter((gap) => /messages/i.test(gap))).toEqual([
    expect.stringMatching(/^Messages begin at /),
  ]);

  const { sentMs, arrivedMs } = messages[250]!;
  expect(recording.readMessages(arrivedMs!, arrivedMs! + 1)).toContain(messages[250]);
  expect(recording.readMessages(arrivedMs! + 0.001, Infinity)).not.toContain(messages[250]);
  expect(recording.readMessages(0, sentMs).at(-1)).toBe(messages[250]);
});

test('a journal that runs for long stays within its limit, and each file begins with a first line', () => {
  const dir = tempDir();
  const journal = new LineJournal({ dir, zeroMs: 0, mostBytes }, 'long');
  let firsts = 0;
  for (let i = 0; i < 400; i += 1)
    journal.append((isFirst) => String((firsts += Number(isFirst))).padEnd(1023));
  journal.close();
  const names = readdirSync(dir);
  expect(names).toContain(`long.${firsts}.ndjson`);
  expect(names.reduce((sum, name) => sum + statSync(join(dir, name)).size, 0)).toBe(mostBytes);
});

test('a journal whose folder is gone drops its lines, and creates nothing', () => {
  const dir = tempDir();
  const journal = new LineJournal({ dir: join(dir, 'gone'), zeroMs: 0, mostBytes }, 'n1');
  expect([journal.append(() => 'line'), readdirSync(dir)]).toEqual([false, []]);
});
