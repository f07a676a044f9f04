import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { commands } from '../../../src/app/main/commands.ts';
import { files } from '../../../src/app/cli/completes.ts';
import { plain } from '../../../src/lib/style.ts';
import {
  answerVocabulary,
  findBrokenLimit,
  readAnswerLine,
} from '../../../src/app/labs/exercises/answer-lines.ts';
import { describeGrades } from '../../../src/app/labs/exercises/grade-table.ts';
import { digestLab, writeHandout } from '../../../src/app/labs/exercises/handout.ts';
import { defaultTaskLimits, type TaskLimits } from '../../../src/app/labs/exercises/task.ts';
import { readLab } from '../../../src/app/labs/parse/read-lab.ts';
import { describeLab } from '../../../src/app/labs/output/show.ts';

const source = readFileSync(new URL('../../example-course/labs/behind.md', import.meta.url), 'utf8');
const read = (text: string) => readLab('behind', 'behind.md', text);

describe('a line of an answer', () => {
  test.for([
    'up --mode multi-leader --conflict custom=evil.js',
    'down',
    'reset',
    'sink json:x --rule evil.js',
    'sql "ATTACH \'x\' AS y"',
    'attach postgres://host',
    'shell',
    'lab run evil.md',
    'doctor',
    'chaos',
    'constructor',
    'expect-exit 0 -- reset',
    '! reset',
    '! put x 1',
    '$ ! replab put x 1',
    'npx replab reset',
    '-c other kill n1',
    'kill n1 -c other',
    'kill n1 -cother',
    'kill n1 -qcother',
    'kill n1 --cluster=other',
    'get x --save first',
    'get x --seed 2',
    'get x --token /etc/passwd',
    'put x --file /etc/passwd',
    'put x -',
    'put -- x -',
    'check manual --export out',
    'events --follow',
    'set conflict=custom=evil.js',
    'load register',
    'load register --ops 10 --background',
    'load register --ops 10 --ops=1000000',
    'load register --ops 10 --clients 1e4',
    'put x 1; reset',
    'put x \u001B[2J',
    `put x ${'1'.repeat(500)}`,
  ])('is refused: %s', (line) => {
    expect(readAnswerLine(line).kind).toBe('refused');
  });

  test.for([
    ['replab put x "a b" --w=2 # why', 'acts'],
    ['skew n1 --offset -5s', 'acts'],
    ['set sync=1 failover=quorum', 'acts'],
    ['load register --ops 100 --clients 2', 'acts'],
    ['lost --restore', 'acts'],
    ['lost', 'looks'],
    ['expect "true"', 'looks'],
    ['# nothing', 'empty'],
  ])('%s: %s', ([line, kind]) => {
    expect(readAnswerLine(line!).kind).toBe(kind);
  });

  test('can name no file, whatever arguments and options the commands have', async () => {
    const answerCommandNames = Object.keys(answerVocabulary.acting);
    const rows = Object.entries(commands).filter(([name]) => answerCommandNames.includes(name));
    expect(rows).toHaveLength(answerCommandNames.length);
    for (const [name, row] of rows) {
      const { args, options } = await row.load();
      const isFile = (one: { completes?: unknown; placeholder: string | null }): boolean =>
        one.completes === files || /FILE|PATH|DIR|URL/.test(one.placeholder ?? '');
      const lines = Object.entries(options).flatMap(([option, one]) =>
        isFile(one) ? [`${name} --${option} x`] : [],
      );
      expect(Object.values(args).filter(isFile)).toEqual([]);
      expect(lines.filter((line) => readAnswerLine(line).kind !== 'refused')).toEqual([]);
    }
  });
});

test('limits count the commands that act, except `get` and `wait`', () => {
  const broken = (limits: Partial<TaskLimits>, ...lines: readonly string[]): string | null =>
    findBrokenLimit(
      lines.map(readAnswerLine).flatMap((one) => (one.kind === 'acts' ? [one.command] : [])),
      { ...defaultTaskLimits, ...limits },
    );
  expect(broken({ commands: 1, allow: ['get'] }, 'status', 'wait leader', 'get x')).toBeNull();
  expect(broken({ commands: 1 }, 'put x 1', 'put x 1')).toContain('only 1 command');
  expect(broken({ commands: 1 }, 'put x 1', 'get x', 'get x')).toBeNull();
  expect(broken({ forbid: ['get'] }, 'get x')).toContain('`get`');
  expect(broken({ forbid: ['kill --wipe'] }, 'kill n1')).toBeNull();
  expect(broken({ forbid: ['kill --wipe'] }, 'kill --wipe n1')).toContain('`kill --wipe`');
  expect(broken({ forbid: ['get --read'] }, 'get x --read=n2')).toContain('`get --read`');
  expect(broken({ allow: ['get'] }, 'put x 1')).toContain('`put`');
  expect(broken({ forbid: ['kill'] }, 'replab k"ill" n1')).toContain('`kill`');
  expect(broken({}, 'node add', 'node add', 'node add', 'node add')).toContain('at most 3 nodes');
});

describe('a lab with a task', () => {
  test('shows no solution, and its handout is the same lab', () => {
    const lab = read(source);
    const shown = describeLab(lab, { readable: (text) => text, width: 80, called: 'replab' });
    expect(JSON.stringify(lab.tasks)).toContain('secret');
    expect(shown.text(plain)).toContain('Make n2 lack exactly two keys');
    expect([shown.text(plain), JSON.stringify(shown.json), writeHandout(lab)].join('')).not.toContain(
      'secret',
    );
    const handout = read(writeHandout(lab));
    expect(handout.tasks).toMatchObject([
      { examples: [], goal: lab.tasks[0]!.goal, hints: [expect.anything()] },
    ]);
    expect(digestLab(handout)).toBe(digestLab(lab));
    expect(digestLab(read(source.replace('keys = 2', 'keys = 0')))).not.toBe(digestLab(lab));
  });

  test('the example of the help page needs no other commands', () => {
    const page = readFileSync(new URL('../../../docs/exercises.md', import.meta.url), 'utf8');
    expect(read(page.split('````\n')[1]!).tasks).toMatchObject([
      { limits: { commands: 4, forbid: ['set'] } },
    ]);
  });

  test.for([
    ['replab goal', 'replab', 'needs a ` ```replab goal `'],
    ['replab solution', 'replab solutions', 'is marked with one of'],
    [
      '```replab solution\nisolate n2\n',
      '> ```replab solution\n> isolate n2\n\n```\n',
      'a list or a quotation',
    ],
    ['up --nodes 2\nwait', 'wait', 'begins with `up`'],
    ['# Both nodes run.', '! get x', 'any refusal'],
    ['# Both nodes run.', "expect 'last.found'", 'the student chooses'],
    ['forbid: [set]', 'forbid: [sett]', 'a list of some of these commands'],
    ['forbid: [set]', 'forbid: [kill --wip]', 'can have one option'],
    ['commands: 4', 'command: 4', 'no limit command'],
    ['commands: 4', 'seconds: 0', 'from 1 to 600'],
  ])('is a mistake with %j as %j', ([from, to, detail]) => {
    expect(() => read(source.replace(from!, to!))).toThrow(
      expect.objectContaining({
        facts: expect.objectContaining({ detail: expect.stringContaining(detail!) }),
      }),
    );
  });
});

test('a spreadsheet finds no formula in the CSV', () => {
  const answers = [{ kind: 'task', number: 1, verdict: 'right', claimed: 'right', why: null }] as const;
  const file = {
    file: '-a.json',
    student: '=f("x");@g',
    lab: 'a',
    seed: 1,
    problem: null,
    answers,
    notes: [],
  };
  expect(describeGrades([file], true, 80).text(plain).split('\n')[1]).toBe(
    `"'=f(""x"");'@g",a,1,0,1,1,right,'-a.json,`,
  );
});
