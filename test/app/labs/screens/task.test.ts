import { expect, onTestFinished, test } from 'vitest';
import { judgeTask } from '../../../../src/app/labs/exercises/judge-task.ts';
import { listLookingCommands } from '../../../../src/app/labs/exercises/goal-parts.ts';
import type { LabPlayerSettings } from '../../../../src/app/labs/player/lab-player.ts';
import { openLab } from '../../../../src/app/labs/catalogue.ts';
import { blocksOf, type Lab } from '../../../../src/app/labs/lab.ts';
import { readLab } from '../../../../src/app/labs/parse/read-lab.ts';
import { WhatIf } from '../../../../src/app/labs/player/what-if.ts';
import { tempDir } from '../../../support/until.ts';

const head = '---\ntitle: T\nminutes: 1\n---\n\n';

function readGoal(goal: string): Lab {
  return readLab(
    't',
    't.md',
    `${head}## Task: T\n\nDo it.\n\n~~~replab\nup\n~~~\n\n~~~replab goal\n${goal}\n~~~\n`,
  );
}

/** Each `expect` and `expect-exit` fails with `document`, and all other commands pass. `ran` gets their words. */
function script(document: object | null, ran: string[] = []): LabPlayerSettings {
  return {
    root: tempDir(),
    seed: 7,
    again: '',
    delays: { max: 0, enable() {}, disable() {} },
    signal: new AbortController().signal,
    invoke(words) {
      const isCheck = words.some((word) => word.startsWith('expect'));
      ran.push(words.slice(2).join(' '));
      return Promise.resolve({
        exit: Number(isCheck),
        out: '',
        err: '',
        document: isCheck ? document : null,
      });
    },
  };
}

const compared = (expression: string): object => ({
  expression,
  operands: [{ text: 'gone.count', value: 2 }],
});

test.for([
  ["expect 'gone.count = 3'", compared('gone.count = 3'), 'Not true yet: It holds. replab finds 2, not 3.'],
  [
    "expect 'gone.count >= 3'",
    compared('gone.count >= 3'),
    'Not true yet: It holds. replab finds 2, not at least 3.',
  ],
  ["expect 'gone.count in [3, 4]'", compared('gone.count in [3, 4]'), 'Not true yet: It holds.'],
  [
    'expect-exit 1 -- check manual',
    { seen: 0, expected: [1] },
    'Not true yet: It holds. `check manual` finds nothing wrong.',
  ],
  [
    "# miss: {{ last.operands.value }} writes are lost, not 3.\nexpect 'gone.count = 3'",
    compared(''),
    '2 writes are lost, not 3.',
  ],
] as const)(
  'the miss of %j is a sentence, and scripts keep their text',
  async ([goal, document, inWords]) => {
    const lab = readGoal(`# It holds.\n${goal}`);
    const judged = await judgeTask({ lab, task: lab.tasks[0]!, lines: [] }, script(document));
    expect(judged).toMatchObject({ verdict: 'wrong', inWords });
    expect(judged.why).toMatch(/^Not true yet: It holds\.( Seen: gone\.count is 2\.)?$/);
  },
);

test('a mistake in the sentence about a miss goes to the author, and the student gets a plain sentence', async () => {
  const lab = readGoal("# It holds.\n# miss: {{ nothing.here }}\nexpect 'gone.count = 3'");
  const mistakes: unknown[] = [];
  const attempt = {
    lab,
    task: lab.tasks[0]!,
    lines: [],
    onMistake: (error: unknown) => void mistakes.push(error),
  };
  const judged = await judgeTask(attempt, script(compared('gone.count = 3')));
  expect([judged.inWords, mistakes.length]).toEqual(['Not true yet: It holds. replab finds 2, not 3.', 1]);
});

test('`miss:` is a mark only in a goal, where a misspelt one gets a warning', () => {
  expect(readGoal("# Miss: no.\nexpect 'a = 1'").markFlaws).toHaveLength(1);
  const lab = readLab(
    't',
    't.md',
    `${head}~~~replab\nup --port 7000\n# miss: the cache has no entry.\nget x\n~~~\n\n~~~replab weak\nexpect 'a = 1'\n~~~\n\n~~~replab fix\nheal\n~~~\n\n~~~replab\nexpect 'a = 2'\n~~~\n`,
  );
  expect([blocksOf(lab)[0]!.commands[1]!.comment, lab.markFlaws]).toEqual([
    'miss: the cache has no entry.',
    [],
  ]);
  const whatIf = new WhatIf(lab, 99, script(null));
  expect(whatIf.setUp[0]!.words).toEqual(['up']);
  expect(['ls', 'status -q', 'lost --restore'].map((line) => whatIf.read(line).kind)).toEqual([
    'looks',
    'looks',
    'acts',
  ]);
});

test.for(['heal', 'get x --save r', 'expect-exit 8 -- put x 1', 'lost --restore'])(
  "a goal runs on the learner's cluster only up to `%s`, and does not wait there",
  (acting) => {
    const looks = "expect 'a = 1' --within 5s\nexpect-exit 0,1 -- lost --save gone";
    const { goal } = readGoal(`${looks}\n${acting}\nexpect 'b = 1'`).tasks[0]!;
    expect(listLookingCommands(goal).map(({ words }) => words.join(' '))).toEqual([
      'expect a = 1',
      'expect-exit 0,1 -- lost --save gone',
    ]);
  },
);

test('"what if" repeats a lab up to a line with its seed, and a typed line goes to the cluster of that line', async () => {
  const lab = openLab(null, 'failover-outside-world');
  const commands = blocksOf(lab).flatMap((block) => block.commands);
  const { line } = commands.find(({ text }) => text.startsWith('up -c cache'))!;
  const ran: string[] = [];
  const whatIf = new WhatIf(lab, line, script(null, ran));
  onTestFinished(() => whatIf.close());
  await whatIf.start();
  expect(ran.map((one) => one.split(' --nodes')[0])).toEqual([
    `--seed 7 up -c ${whatIf.runDir!.cluster}`,
    '--seed 7 up -c cache',
  ]);
  expect(whatIf.read('kill n1')).toMatchObject({
    kind: 'acts',
    command: { words: ['kill', '-c', 'cache', 'n1'] },
  });
  expect(whatIf.read('watch')).toMatchObject({ kind: 'refused' });
});
