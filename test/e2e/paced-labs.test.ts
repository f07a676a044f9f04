// @module-tag full
import { expect, test } from 'vitest';
import { runJson } from './labs.ts';
import { shell } from './replab.ts';

/**
 * One lab for each kind of timeout that can pass between two commands, with the right answers to its questions. A lab
 * can pass with another answer than its text explains, so the test names them. The longest lab comes first.
 */
const answers: Readonly<Record<string, readonly string[]>> = {
  'split-brain': [
    'Both: "ok".',
    'n1 confirms it, and deletes it when the network works again.',
    'Alice: "refused". Bob: "ok".',
  ],
  'failover-timeout': [
    'They elect a new leader.',
    'The stall causes no failover, and replacing the dead leader takes more than two seconds.',
  ],
  'conflict-avoidance': ['Yes.'],
  'hinted-handoff': ['`apples`.'],
  'leader-follower': ['n2 refuses it, so Bob has to send it to the leader.'],
};

/** A follower takes over after its election timeout of 1.5 s and up to half as much again. */
const pace = '2500ms';

test('labs with timeouts give the same results to a slow reader', async () => {
  const { exit, labs } = await runJson(shell(), ...Object.keys(answers), '--pace', pace, '--jobs', '4');
  const wrong = labs.flatMap(({ name, steps }) =>
    steps
      .filter(({ verdict }) => verdict !== 'passed')
      .map(({ line, said, busy }) => ({ name, line, said, busy })),
  );
  expect({ exit, wrong }).toEqual({ exit: 0, wrong: [] });
  const given = labs.map(({ name, steps }) => [
    name,
    steps.filter(({ kind }) => kind === 'question').map(({ said }) => said),
  ]);
  expect(Object.fromEntries(given)).toEqual(answers);
});
