import type { ChapterWish, LabPlayer } from '../../../../src/app/labs/player/lab-player.ts';
import {
  blocksOf,
  chaptersOf,
  explanationsOf,
  type CommandLine,
  type Lab,
} from '../../../../src/app/labs/lab.ts';
import type { LabStep } from '../../../../src/app/labs/run/lab-run.ts';
import { noStep } from '../../../../src/app/labs/run/other-steps.ts';
import type { Observation } from '../../../../src/app/watch/observe/observation.ts';
import type { LabModelOptions } from '../../../../src/app/labs/screens/lab/model.ts';

export const markedLab = `---
title: A stale read - n3 is behind
minutes: 3
---

A cluster of three; n1 leads.

\`\`\`replab
up --nodes 3
# All nodes get x.
put x old
wait caught-up
\`\`\`

## Predict

n3 is cut off from the others, and a client writes x. What does another client read at n3?

- The new value. <!-- stale.value = "new" -->
- The old value. <!-- stale.value = "old" -->

## Hints

- How does n3 hear of a new value?

## What goes wrong

\`\`\`replab weak
# set-up: n3 is cut off.
# show: x
isolate n3 --save cut
# Only the leader takes the write.
expect-exit 8 -- put x new --at n3
put x new --save write
# Another client reads.
get x --read n3 --save stale
# point: n3 still answers
# with the old value.
expect 'stale.value = "old"'
\`\`\`

## What helps

The network works again.

\`\`\`replab fix
heal
\`\`\`

\`\`\`replab
expect 'nodes[id="n3"].lag.entries = 0' --within 3s # check: n3 has caught up.
# The log has all writes.
log
\`\`\`

## Explain

{{ cut.event }}
`;

const outputs: Readonly<Record<string, string>> = {
  put: 'ok 1@n1/3, on 1 of 3 nodes',
  get: 'old\nn3 at 1@n1/3; the leader n1 is at 1@n1/4, so this value may be old',
  heal: 'healed f1 (isolate n3): it held back 5 messages, 2 with data\nevent 13',
  expect: 'true',
  'expect-exit': 'replab: n3 does not accept writes.\n  why: It is a follower.\nexit 8, as expected',
};
const briefOutputs: Readonly<Record<string, string>> = {
  put: 'ok, on 1 of 3 nodes',
  heal: 'ended isolate n3',
  'expect-exit': 'n3 does not accept writes.\nIt is a follower.',
};
const longOutput = Array.from({ length: 24 }, (_, i) => `row ${i + 1}`).join('\n');

function makeStep({ line, text, comment, words }: CommandLine): LabStep {
  const document = words[0] === 'expect-exit' ? { seen: 8, document: { error: {} } } : null;
  return {
    ...noStep,
    line,
    text,
    comment,
    verdict: 'passed',
    document,
    said: outputs[words[0]!] ?? longOutput,
    brief: briefOutputs[words[0]!],
  };
}

/** A player without a cluster. The second answer is right, and an observation has only the line after which it was made. */
export function fakePlayer(lab: Lab, change = (step: LabStep): LabStep => step): LabModelOptions['player'] {
  const chapters = chaptersOf(lab);
  const play: LabPlayer['play'] = async (index, onStep, wish?: ChapterWish) => {
    await Promise.resolve();
    const chapter = chapters[index]!;
    const texts = new Map<number, string>();
    for (const command of blocksOf(chapter).flatMap(({ commands }) => commands)) {
      const { line } = command;
      if (line > (wish?.untilLine ?? line)) break;
      const step = change(makeStep(command));
      onStep(step);
      if (step.verdict !== 'passed') return { verdict: step.verdict, right: null, after: [], texts };
      if (wish?.pictureLines?.has(line))
        wish.onObserved?.(line, { snapshot: {}, keys: [], line } as unknown as Observation);
    }
    const text = 'n3 was **cut off**.\n\n- a list\n- of `two`\n\n```\ncode\n```';
    const after = explanationsOf(chapter)
      .filter(({ kind }) => kind !== 'predict')
      .map(({ heading }) => ({ heading: heading!, text }));
    return { verdict: 'passed', right: chapter.question === null ? null : 1, after, texts };
  };
  return { lab, chapters, cluster: 'lab-one-0a1b', play };
}

const lineOf = (seen?: Observation): string =>
  seen !== undefined && 'line' in seen ? String(seen.line) : '0';

/** The picture has its own golden frames. This one shows which observations it gets, and how much room. */
export const drawFake: NonNullable<LabModelOptions['draw']> = (now, { size, before }) =>
  Array.from({ length: size.rows }, (_, i) => [
    i === 0 ? `| picture of lines ${lineOf(before)} to ${lineOf(now)}` : '|',
  ]);
