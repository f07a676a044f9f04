import { prepareReplay, type ReplayedRun } from '../../../src/app/report/replayed-run.ts';
import { renderFrame } from '../../../src/app/watch/watch-screen.tsx';
import { Player } from '../../../src/app/watch/replay/player.ts';
import type { KeyEffect } from '../../../src/app/watch/view-state.ts';
import type { Recording } from '../../../src/cluster/recording/recording.ts';
import type { Snapshot } from '../../../src/model/snapshot.ts';
import type { Operation } from '../../../src/verify/history/operation.ts';
import { happened, healthy, twoLeaders, writing, type TellOptions } from './story.ts';
import { kindOf } from '../../support/kinds.ts';

function makeOperation(id: number, over: Partial<Operation>): Operation {
  const place = { id, process: id, session: `u${id}`, start: id, end: id + 1, line: id, final: false };
  const times = { startMs: 0, endMs: null };
  return {
    ...place,
    ...times,
    f: 'write',
    key: 'seat',
    input: null,
    output: null,
    outcome: 'ok',
    node: 'n1',
    ...over,
  };
}

const operations = [
  makeOperation(0, { input: 'Alice', output: 'Alice', startMs: 1000, endMs: 1010 }),
  makeOperation(1, { key: 'a\nb', input: '東京', outcome: 'info', startMs: 3000, endMs: 8000 }),
  makeOperation(2, { f: 'read', output: 'Alice', node: 'n3', startMs: 4000, endMs: 6000 }),
  makeOperation(3, { input: 'Bob', outcome: 'fail', startMs: 10_000, endMs: 10_500 }),
];

const text = [
  { beganMs: 1000 },
  ...operations.flatMap(({ input, output, outcome, startMs, endMs, ...rest }) => [
    { ...rest, type: 'invoke', value: input, time: startMs! * 1e6 },
    { ...rest, type: outcome, value: output, time: endMs! * 1e6 },
  ]),
]
  .map((line) => JSON.stringify(line))
  .join('\n');

/** Writes from 1 s to 10.5 s, two leaders at 12 s, a quiet minute, and a repair at 72 s. */
export function recordStory(over: Partial<Recording> = {}): ReplayedRun {
  const recording = {
    snapshots: [...writing(3), twoLeaders(3, 1310, 12_000), healthy(3, 1310, 72_100)] as readonly Snapshot[],
    events: [...happened, { seq: 8, tMs: 72_000, node: null, name: 'healed', fields: { ids: 'f1' } }],
    histories: [
      {
        name: 'l1',
        text,
        beganMs: 1000,
        history: { header: {}, keyed: false, operations },
      },
    ],
    readTraffic: () => ({ messages: [], answers: [] }),
    gaps: [],
    messageGaps: [],
    endMs: 75_000,
    ...over,
  } as Recording;
  return prepareReplay(kindOf(recording.snapshots[0]), recording, 0, recording.endMs);
}

/** A replay that is paused at this time. */
export function openAt(run: ReplayedRun, startMs: number, how: TellOptions = {}) {
  const { view = 'overview', ascii = false, size = { columns: 80, rows: 24 } } = how;
  const options = { view, ascii, everyMs: 250, plain: false, once: false };
  const player = new Player({ run, startMs, plays: false, options }, { called: 'replab', size });
  return {
    player,
    text: (): string => renderFrame(player.model.frame(), false).join('\n'),
    playback: () => player.model.seen.replay!.playback,
    /** Returns the effects other than moves. */
    press: (...names: readonly string[]): readonly KeyEffect[] =>
      names.flatMap((name) => {
        const effect = player.model.press(name);
        if (effect?.kind === 'move') player.move(effect.move);
        return effect === null || effect.kind === 'move' ? [] : [effect];
      }),
  };
}
