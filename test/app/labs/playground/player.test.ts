import { expect, test } from 'vitest';
import { tourLabs } from '../../../../src/app/labs/course/syllabus.ts';
import { examples, varyExample } from '../../../../src/app/labs/playground/examples.ts';
import { findCountdown } from '../../../../src/app/labs/playground/moment.ts';
import { Player } from '../../../../src/app/labs/playground/player.ts';
import { describeProtocol } from '../../../../src/app/labs/playground/protocol-caption.ts';
import { writeRealScript } from '../../../../src/app/labs/playground/real-script.ts';
import { recordStory } from '../../../../src/app/labs/playground/session.ts';
import { createStory } from '../../../../src/app/labs/playground/story.ts';
import { describeOutcome } from '../../../../src/app/labs/playground/summary.ts';
import { exampleOutcomes, listOutcomes } from './outcomes.ts';

/** A player that shows the time `afterMs` after its last step. */
function playUntil(up: string, lines: readonly string[], afterMs: number) {
  const player = new Player(createStory(up, lines));
  player.seek(player.pace.toPlayback(player.recording.steps.at(-1)!.atMs + afterMs));
  return player;
}

test('each example has the outcome that its lesson is about', () => {
  const outcomes = examples.map(({ name, story }) => [name, listOutcomes(recordStory(story))]);
  expect(Object.fromEntries(outcomes)).toEqual(exampleOutcomes);
  const stops = tourLabs.filter((name) => !name.startsWith('try-'));
  expect(examples.flatMap(({ lab }) => lab ?? []).toSorted()).toEqual(stops.toSorted());
});

test('an outcome does not say that nothing was lost while a write can still be lost', () => {
  const describe = (up: string, lines: string[]) => describeOutcome(recordStory(createStory(up, lines)));
  const pending = 'No acknowledged write is lost so far.';
  expect(describe('', ['isolate n1', 'put a fig', 'kill n1'])).toBe(pending);
  // The nodes agree on the value, but n1 has two writes that the others lack.
  expect(describe('', ['put a fig', 'isolate n1', 'put a kiwi', 'put a fig'])).toContain(pending);
  expect(describe('--mode multi-leader', ['isolate n1', 'put a fig --at n1', 'put a kiwi --at n2'])).toBe(
    pending,
  );
});

test('an outcome agrees with the captions of its story', () => {
  const describe = (lines: string[]) => describeOutcome(recordStory(createStory('', lines)));
  expect(describe(['put a fig --at n2', 'put a fig --at n1'])).not.toContain('never acknowledged');
  expect(describe(['isolate n1', 'put a fig', 'get a --at n2', 'kill n1', 'promote n2'])).toBe(
    'The acknowledged "fig" was lost. 1 read was stale.',
  );
});

test('an example and its variation take at most 25 s, and each caption stays until it is read', () => {
  for (const story of examples.flatMap((example) => [example.story, varyExample(example)])) {
    const { pace, recording, sentences } = new Player(story);
    const starts = [...recording.steps.map(({ atMs }) => pace.toPlayback(atMs)), pace.lengthMs];
    const hurried = sentences.filter(
      (sentence, i) => starts[i + 1]! - starts[i]! < Math.max(1500, 50 * sentence.length),
    );
    expect(hurried).toEqual([]);
    expect(pace.lengthMs, sentences.join(' ')).toBeLessThanOrEqual(25_000);
  }
});

test('a lost write stays lost while only its old leader runs, and the caption names it when it is lost', () => {
  const lines = ['isolate n1', 'put a fig', 'promote n2 --force'];
  expect(new Player(createStory('', lines)).sentences.at(-1)).toContain('the acknowledged "fig" is lost');
  expect(listOutcomes(recordStory(createStory('', [...lines, 'kill n2', 'kill n3']))).answers).toEqual([
    'ok LOST',
  ]);
});

test('the discarded beginning of an epoch is not called a write', () => {
  const lines = ['isolate n2', 'promote n2 --force', 'promote n3 --force', 'promote n1 --force', 'heal'];
  const events = recordStory(createStory('', lines)).steps.at(-1)!.events;
  expect(events.map(({ text }) => text)).toContain('n2 discarded entry 3');
});

test('a heartbeat can be dropped while the cluster is at rest, also before the first command', () => {
  for (const lines of [[], ['put a fig']]) {
    const player = new Player(createStory('', lines), true);
    player.seek(player.pace.toPlayback(player.recording.flights.at(-9)!.sentMs + 5));
    player.act(`drop ${player.moment.flights[0]!.flight.number}`);
    expect(player.recording.steps.at(-1)!.reply!.type).toBe('ok');
  }
});

test('the script waits for convergence only without a cut, and says if the cluster never came to rest', () => {
  const script = (up: string, lines: string[]) =>
    writeRealScript(recordStory(createStory(up, lines))).lines.join('\n');
  expect(script('--mode multi-leader', ['put a fig --at n3'])).toContain('wait converged');
  expect(script('--mode multi-leader', ['cut n1,n2:n1,n2', 'put a fig --at n3'])).not.toContain(
    'wait converged',
  );

  const slow = ['link n2:n3 --both --delay 200ms', 'link n1:n3 --both --delay 200ms'];
  expect(script('--failover naive', [...slow, 'cut n1,n2:n1,n2'])).toContain('did not come to rest');
});

test("each command of a script names its own cluster, so it cannot harm the visitor's", () => {
  const lines = examples.flatMap(({ story }) => writeRealScript(recordStory(story)).lines);
  expect(lines.filter((line) => !/^replab .* -c playground$|^sleep |^# /.test(line))).toEqual([]);
});

test('a write shows only its copies, and the confirmations if its client waits for them', () => {
  const listShown = (up: string) =>
    recordStory(createStory(up, ['put a fig']))
      .flights.filter(({ isBackground, sentMs }) => !isBackground && sentMs > 1000)
      .map(({ from, label }) => `${from} ${label}`);
  expect(listShown('')).toEqual(['n1 fig', 'n1 fig']);
  expect(listShown('--sync all')).toEqual(['n1 fig', 'n1 fig', 'n2 got it', 'n3 got it']);
  expect(describeProtocol(playUntil('', ["put a '$5'"], 10).moment)).toBe('n1 sends "$5" to n2 and n3.');
});

test('a dropped copy leaves its follower stale until the leader sends it again', () => {
  const player = playUntil('', ['put a fig'], 10);
  player.act(`drop ${player.moment.flights.find(({ flight }) => flight.to === 'n3')!.flight.number}`);
  expect(player.moment.flights.map(({ flight }) => flight.to)).toEqual(['n2']);
  const shown = player.recording.flights.filter(
    ({ isBackground, label }) => !isBackground && label === 'fig',
  );
  expect(shown.map(({ to }) => to)).toEqual(['n2', 'n3', 'n3']);
  player.seek(player.pace.toPlayback(player.moment.atMs + 50));
  expect(player.sentences.at(-1)).toBe(
    'The message "fig" from n1 to n3 is dropped, and a later message brings n3 the write.',
  );
  player.act('get a --at n3');

  expect(listOutcomes(player.recording)).toEqual({
    answers: ['ok', 'nothing STALE'],
    values: ['fig', 'fig', 'fig'],
  });
  expect(writeRealScript(player.recording).lines.slice(1, -3)).toEqual([
    'replab put a fig -c playground',
    '# Not possible: no command drops one message, here fig from n1 to n3.',
    '# May differ: this came 50 ms after the last step, before the cluster was at rest.',
    'replab get a --at n3 -c playground',
  ]);
});

test('a kill while the copies travel loses the write; a command in the past discards the later steps', () => {
  const player = new Player(createStory('', ['put a fig', 'put a kiwi']));
  player.seek(player.pace.toPlayback(player.recording.steps[0]!.atMs + 10));
  player.act('kill n1');
  player.seek(Infinity);
  player.act('promote n2');
  expect(listOutcomes(player.recording)).toEqual({ answers: ['ok LOST'], values: ['fig', '', ''] });
});

test('timeouts are drawn only while heartbeats or answers are late', () => {
  const name = (up: string, lines: string[], afterMs: number, node: string) =>
    findCountdown(playUntil(up, lines, afterMs).moment, node)?.name;
  expect(name('--failover quorum', ['put a fig'], 1000, 'n2')).toBeUndefined();
  expect(name('--failover quorum', ['isolate n1'], 1000, 'n2')).toBe('election timeout');
  expect(name('--failover manual', ['isolate n1'], 1000, 'n2')).toBeUndefined();
  expect(name('--failover quorum', ['isolate n2'], 1000, 'n2')).toBeUndefined();
  expect(name('--sync 1', ['isolate n1', 'put a fig'], 1000, 'n1')).toBe('request timeout');
  expect(name('--failover quorum', ['isolate n2', 'kill n2', 'start n2'], 1000, 'n2')).toBeUndefined();
});

test('a command that cannot be carried out is refused with the error of replab', () => {
  const lines = [
    'put a fig --at n2',
    'heal f1',
    'isolate n3',
    'put a fig',
    'kill n1',
    'get a --at n1',
    'put a fig',
    'promote n3',
  ];
  expect(recordStory(createStory('', lines)).steps.flatMap(({ reply }) => reply!.why ?? [])).toEqual([
    'n2 does not accept writes.',
    'There is no fault f1.',
    'Node n1 cannot be reached.',
    'There is no leader.',
    'Node n3 is behind n2.',
  ]);
});

test('under last-write-wins each log has the timestamps, and marks the losers', () => {
  const writes = ['put a lime --at n1', 'put a fig --at n1', 'put a plum --at n3', 'put a pear --at n2'];
  const story = createStory('--mode multi-leader', ['isolate n1', 'isolate n2', ...writes, 'heal']);
  for (const { log } of Object.values(recordStory(story).frames.at(-1)!.data))
    expect(log.map(({ label, value, isLoser }) => `${label} ${value} ${isLoser}`).toSorted()).toEqual([
      '12:00:09 lime true',
      '12:00:12 fig true',
      '12:00:14 plum true',
      '12:00:17 pear false',
    ]);
});

test('the timestamps of a hybrid clock show its counter', () => {
  const { frames } = recordStory(varyExample(examples.find(({ name }) => name === 'clock-skew')!));
  expect(frames.at(-1)!.data['n2']!.log.map(({ label }) => label)).toEqual(['12:45:04', '12:45:04+1']);
});

test('a loser stays struck out if its value is written again', () => {
  const lines = ['isolate n2', 'put k a --at n1', 'put k b --at n2', 'heal', 'put k a --at n1'];
  const { log } = recordStory(createStory('--mode multi-leader', lines)).frames.at(-1)!.data['n1']!;
  expect(log.map(({ isLoser }) => isLoser)).toEqual([true, false, false]);
});
