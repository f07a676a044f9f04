import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { readTasks } from '../../.config/build-playground.ts';
import { examples, varyExample } from '../../src/app/labs/playground/examples.ts';
import { writeRealScript } from '../../src/app/labs/playground/real-script.ts';
import { recordStory } from '../../src/app/labs/playground/session.ts';
import { listNodes } from '../../src/app/labs/playground/setup.ts';
import { createStory, findKey, type Story } from '../../src/app/labs/playground/story.ts';
import { splitWords } from '../../src/lib/shell-words.ts';
import { judgeOrders } from '../app/labs/playground/orders.ts';
import { listOutcomes } from '../app/labs/playground/outcomes.ts';
import { root } from '../support/root.ts';
import { folderOf, runJson } from './labs.ts';
import { shell, type Shell } from './replab.ts';

const mainStories = ['lost-write', 'last-write-wins', 'read-repair'];

const failures: Record<number, string> = { 8: 'refused', 9: 'unknown' };

type Read = { value: string | null; values?: string[] };

const formatRead = ({ value, values }: Read) => values?.join(' | ') || (value ?? 'nothing');

async function listLostValues(own: Shell, mode: string): Promise<string[]> {
  if (mode === 'leaderless') return [];
  const { stdout } = await own.say([mode === 'single-leader' ? 'lost' : 'conflicts', '--json']);
  const { writes, conflicts } = JSON.parse(stdout) as {
    writes?: { value: string }[];
    conflicts?: { versions: { value: string; lost: boolean }[] }[];
  };
  const lost = writes ?? conflicts!.flatMap(({ versions }) => versions.filter((one) => one.lost));
  return lost.map(({ value }) => value);
}

/** Runs the script of "Run this for real" as it stands, including its waits, up to its `down`. */
async function expectSameOnRealCluster({ story }: { story: Story }) {
  const recording = recordStory(story);
  const own = shell();
  const calls: { written: string | undefined; answer: string }[] = [];
  for (const line of writeRealScript(recording).lines.slice(0, -1)) {
    const split = splitWords(line);
    const [program, ...words] = split.type === 'words' ? split.words.map(({ text }) => text) : [];
    if (program === 'sleep') await execa('sleep', words);
    if (program !== 'replab') continue;
    const { exit, stdout, stderr } = await own.say([...words, '--json']);
    const isCall = words[0] === 'put' || words[0] === 'get';
    if (!isCall) expect(exit, `${line}: ${stdout}${stderr}`).toBe(0);
    else if (exit !== 0) calls.push({ written: undefined, answer: failures[exit] ?? stdout });
    else if (words[0] === 'put') calls.push({ written: words[2], answer: 'ok' });
    else calls.push({ written: undefined, answer: formatRead(JSON.parse(stdout) as Read) });
  }

  const { mode } = story.setup;
  const lost = await listLostValues(own, mode);
  const answers = calls.map(({ written, answer }) => (lost.includes(written!) ? `${answer} LOST` : answer));
  const values = [];
  for (const node of listNodes(story.setup))
    values.push(
      formatRead(await own.json('get', findKey(story), mode === 'leaderless' ? '--replicas' : '--at', node)),
    );

  const simulated = listOutcomes(recording);
  expect({ answers, values }).toEqual({
    answers: simulated.answers.map((answer) => answer.replace(/ (?:STALE|CONFLICT)$/, '')),
    values: simulated.values,
  });
}

test.for(examples.filter(({ name }) => mainStories.includes(name)))(
  'the script of $name has the same outcome on a real cluster',
  expectSameOnRealCluster,
);

test.for(examples.filter(({ name }) => !mainStories.includes(name)))(
  'the script of $name has the same outcome on a real cluster too',
  { tags: 'full' },
  expectSameOnRealCluster,
);

test.for(examples)('so has the script of "Now try" after $name', { tags: 'full' }, (example) =>
  expectSameOnRealCluster({ story: varyExample(example) }),
);

test('a typed value arrives whole on a real cluster', { tags: 'full' }, async () => {
  const lines = ["put città 'São Tomé'\\''s $5' --at n1", 'get città --at n2', 'put città -5 --at n1'];
  await expectSameOnRealCluster({ story: createStory('', lines) });
});

test('a refused write and one of unknown outcome end alike on a real cluster', { tags: 'full' }, async () => {
  const story = createStory('--sync 1', ['put a fig --at n2', 'isolate n1', 'put a kiwi', 'heal']);
  expect(listOutcomes(recordStory(story)).answers).toEqual(['refused', 'unknown']);
  await expectSameOnRealCluster({ story });
});

/**
 * The playground lets the cluster come to rest after each step. Without a wait, a refused read can still be open at a
 * coordinator that does not suspect the dead node yet. It then repairs that node if the next command starts it.
 */
function waitForDetectors(line: string): string[] {
  return /^(kill|start) /.test(line) ? [line, 'wait suspects'] : [line];
}

// `lab run` proves that each `solution` of a task reaches its goal, and that each `wrong` answer does not.
test.for(readTasks(root))('$name: each order gets the verdict of the lab', { tags: 'full' }, async (task) => {
  const blocks = (await judgeOrders(task)).map(({ lines, isSolved }) => {
    const typed = task.up.includes('leaderless') ? lines.flatMap(waitForDetectors) : lines;
    return `\`\`\`replab ${isSolved ? 'solution' : 'wrong'}\n${typed.join('\n')}\n\`\`\`\n\n`;
  });
  const lab = readFileSync(join(root, `labs/${task.name}.md`), 'utf8');
  const dir = folderOf({ orders: lab.replace(/```replab solution[^]*(?=## Hints)/, blocks.join('')) });
  const { verdict, labs } = await runJson(shell(), join(dir, 'orders.md'), '--ci');
  expect(labs[0]!.findings).toEqual([]);
  expect(verdict).toBe('passed');
});
