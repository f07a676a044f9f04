// @module-tag full
import { execFileSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import type { GradedFile } from '../../src/app/labs/exercises/grade-table.ts';
import { tempDir, until } from '../support/until.ts';
import { isAlive } from '../../src/cluster/os/process-identity.ts';
import { readRecord } from '../../src/cluster/state/cluster-record.ts';
import { folderOf, kept, labsDir, runJson } from './labs.ts';
import { identitiesIn } from './remains.ts';
import { shell, type Shell } from './replab.ts';

const course = fileURLToPath(new URL('../example-course', import.meta.url));
const labs = join(course, 'labs');
const handedIn = (name: string): string => join(course, 'handed-in', `${name}.json`);
const readJson = (path: string) => JSON.parse(readFileSync(path, 'utf8')) as Record<string, unknown>;

/** Ada's file with other commands, and no answer to the question. */
function forge(commands: readonly string[], fields: object = {}): string {
  const path = join(tempDir(), 'answers.json');
  const answers = { ...readJson(handedIn('ada')), questions: [], tasks: [{ commands, verdict: 'right' }] };
  writeFileSync(path, JSON.stringify({ ...answers, ...fields }));
  return path;
}

/** A lab with only a task, on one node. */
function taskLab(goal: string, more = '', setUp = ''): string {
  const blocks = `\`\`\`replab\nup --nodes 1\n${setUp}\n\`\`\`\n\n\`\`\`replab goal\n${goal}\n\`\`\``;
  return `---\ntitle: A task\nminutes: 1\n---\n\n## Task: Try\n\n${blocks}\n\n${more}`;
}

async function grade(own: Shell, dir: string, ...words: readonly string[]) {
  const { stdout, exit } = await own.say(['lab', 'grade', '--dir', dir, '--json', ...words]);
  const { files } = JSON.parse(stdout) as { files: readonly (GradedFile & { result: string })[] };
  return { exit, files };
}

describe("a teacher's folder", () => {
  test('its lab passes, and the output has no solution', async () => {
    const { exit, stdout } = await shell().say(['lab', 'run', '--dir', labs, '--all', '--ci']);
    expect(stdout).toMatch(/an empty answer is wrong.*\n.*the solution is right/);
    expect(stdout).not.toContain('secret');
    expect(exit).toBe(0);
  });

  test('three files, one of them forged, are graded correctly', async () => {
    const own = shell();
    const { exit, files } = await grade(own, labs, ...['ada', 'ben', 'eve'].map(handedIn), '--jobs', '2');
    expect(files).toMatchObject([
      { student: 'Ada', result: 'right', answers: [{ verdict: 'right' }, { verdict: 'right' }] },
      { student: 'Ben', result: 'wrong', answers: [{ verdict: 'right' }, { verdict: 'wrong' }] },
      {
        student: 'Eve',
        result: 'false-claim',
        answers: [
          { verdict: 'wrong', claimed: 'right' },
          {
            verdict: 'wrong',
            claimed: 'right',
            why: expect.stringMatching(/^Not true yet: Both nodes run\. Seen: .+ is 1\.$/),
          },
        ],
      },
    ]);
    expect(exit).toBe(1);
    expect(kept(own)).toEqual([]);
  });

  test('a session keeps only the commands that ran, and a wrong prediction ends with exit 10', async () => {
    const own = shell();
    const out = join(tempDir(), 'mine.json');
    const typed = [
      'a)',
      'put z 1',
      'undo',
      'status',
      'hints',
      'reset',
      'set sync=1',
      'cut n1:n2',
      'put a 1',
      'incr b',
      'done',
      'put c 1',
    ];
    const words = ['lab', 'solve', 'behind', '--dir', labs, '--student', 'Cy', '--out', out, '--seed', '7'];
    const { exit, stdout, stderr } = await own.run(words, { input: typed.join('\n') });
    expect(stderr).toContain('leaves out the rest of the input');
    expect(readJson(out)).toMatchObject({
      student: 'Cy',
      seed: 7,
      digest: readJson(handedIn('ada'))['digest'],
      questions: [{ answer: 'a', verdict: 'wrong' }],
      tasks: [{ commands: ['cut n1:n2', 'put a 1', 'incr b'], verdict: 'right' }],
    });
    expect(stdout).not.toContain('secret');
    expect(stdout).toContain('3 of 4 commands used');
    // The error of `hints` suggests command lines, which must fit the student's prompt.
    expect(stdout).toContain('`replab up --mode leaderless`');
    expect(stdout.match(/\S+ -c lab-/g)).toEqual(['watch -c lab-', 'watch -c lab-']);
    expect(exit).toBe(10);
    expect(kept(own)).toEqual([]);
    expect((await own.say(words.with(6, 'Di'))).exit).toBe(8);
  });
});

test('a script without an answer to the question is refused, and does not lose its commands silently', async () => {
  const dir = tempDir();
  writeFileSync(join(dir, 'typed'), 'isolate n2\n');
  const words = ['lab', 'solve', 'behind', '--dir', labs, '--from', join(dir, 'typed')];
  const { exit, stderr } = await shell().say([...words, '--student', 'Cy', '--out', join(dir, 'out.json')]);
  expect(stderr).toContain('"isolate n2" is no answer to this question');
  expect(exit).toBe(3);
});

test('the example that `help exercises` prints runs when it is copied', async () => {
  const own = shell();
  const { stdout: page } = await own.say(['help', 'exercises']);
  const [copied] = /^---\n.*?`help isolate`\.\n/ms.exec(page)!;
  const { exit, stdout } = await own.say(['lab', 'run', '--dir', folderOf({ copied }), '--all', '--ci']);
  expect(stdout).toContain('passed  copied  2 checks of tasks');
  expect(exit).toBe(0);
});

describe('lab grade', () => {
  test('with --dir it also finds the labs that come with replab, and it explains a wrong path', async () => {
    const own = forge([], { lab: 'exercise-leaderless' });
    const { files } = await grade(shell(), labs, own, course, join(course, 'none.json'));
    expect(files.map(({ problem }) => problem)).toEqual([
      null,
      expect.stringContaining('It is a folder.'),
      'There is no such file or folder.',
    ]);
  });

  test('hostile and broken files are rows, and nothing of them runs', async () => {
    const dir = tempDir();
    const [pipe, text, written] = [join(dir, 'pipe'), join(dir, 'text'), join(dir, 'written')];
    execFileSync('mkfifo', [pipe]);
    writeFileSync(text, 'a password');
    const { exit, stdout } = await shell().say([
      ...['lab', 'grade', '--dir', labs, pipe, text],
      forge([], { lab: join(labs, 'behind.md') }),
      forge([], { lab: 'other' }),
      forge([], { seed: 1e15 }),
      forge([`check manual --export ${written}`], { student: 'A\u001B[2Jda', digest: 'other' }),
      forge(['reset'], { student: 'Eve' }),
      forge([], { student: 'eve ' }),
    ]);
    const results = stdout.match(/NOT GRADED|FALSE CLAIM/g);
    expect(results).toEqual([
      ...Array<string>(5).fill('NOT GRADED'),
      ...Array<string>(3).fill('FALSE CLAIM'),
    ]);
    expect(stdout).toContain('A?[2Jda');
    expect(stdout).not.toContain('password');
    expect(stdout.match(/another text of the lab/g)).toHaveLength(1);
    expect(stdout.match(/The same student/g)).toHaveLength(2);
    expect(existsSync(written)).toBe(false);
    expect(exit).toBe(1);
  });

  test('an unknown value or a failed set-up is "cannot tell", and too much time is wrong', async () => {
    const dir = folderOf({
      unknown: taskLab("expect 'nodes[0].keys != 0'"),
      unready: taskLab("expect '1 = 1'", '', 'kill n9'),
      slow: taskLab("expect '1 = 1'", '```yaml limits\nseconds: 1\n```'),
    });
    const { exit, files } = await grade(
      shell(),
      dir,
      forge(['kill n1'], { lab: 'unknown' }),
      forge(['put x 1'], { lab: 'unready' }),
      forge([], { lab: 'slow', tasks: [{ commands: ['wait no-leader --timeout 1h'], verdict: 'wrong' }] }),
      '--jobs=3',
    );
    expect(files.map(({ answers }) => answers[0])).toMatchObject([
      { verdict: 'unknown' },
      { verdict: 'unknown', why: 'The set-up failed at `kill n9`.' },
      { verdict: 'wrong', why: 'The commands ran for more than 1s.' },
    ]);
    expect(exit).toBe(2);
  });

  test('Ctrl-C leaves no process and no folder', { tags: 'commit' }, async () => {
    const own = shell();
    const dir = folderOf({ one: taskLab("expect '1 = 1'") });
    const file = forge(['put x 1', 'wait no-leader --timeout 1h'], { lab: 'one' });
    const { child, ended } = own.start(['lab', 'grade', '--dir', dir, file]);
    const findCluster = (): string | undefined =>
      (existsSync(labsDir(own)) ? kept(own) : [])
        .map((place) => join(labsDir(own), place, 'replab', `lab-one-${place.slice(-4)}`))
        .find((cluster) => existsSync(join(cluster, 'history', 'manual.ndjson')));
    await until('the first write', () => findCluster() !== undefined);
    const read = readRecord(findCluster()!);
    if (read.type !== 'record') throw new Error('the cluster has no record');
    const identities = identitiesIn(read.record);
    child.kill('SIGINT');
    expect((await ended).exit).toBe(130);
    expect(identities.filter(isAlive)).toEqual([]);
    expect(kept(own)).toEqual([]);
  });
});

test('lab run fails if an empty answer reaches the goal, or if the solution does not', async () => {
  const solution = '```replab solution\nput x 1\n```';
  const dir = folderOf({
    easy: taskLab("expect 'nodes[0].keys >= 0'", solution),
    hard: taskLab("expect 'nodes[0].keys = 2'", solution),
  });
  const ran = await runJson(shell(), '--dir', dir, '--all');
  expect(ran.labs.map(({ steps }) => steps.map(({ verdict }) => verdict))).toEqual([
    ['failed'],
    ['passed', 'failed'],
  ]);
  for (const lab of ran.labs) expect(readdirSync(join(lab.dir!, 'task', 'logs'))).not.toEqual([]);
});

test('an answer that reaches the goal only without pauses is not called right', async () => {
  const dir = folderOf({ brief: taskLab("expect '$count(faults) = 1'") });
  const [from, out] = [join(dir, 'typed'), join(dir, 'out.json')];
  writeFileSync(from, 'skew n1 --offset 1s --for 150ms\n');
  await shell().say(['lab', 'solve', 'brief', '--dir', dir, '--student', 'Cy', '--from', from, '--out', out]);
  // On a slow machine the fault is over in the first run too, and the answer is wrong.
  expect(readJson(out)['tasks']).toEqual([
    { commands: ['skew n1 --offset 1s --for 150ms'], verdict: expect.stringMatching(/^(unknown|wrong)$/) },
  ]);
});

test('a load in a lab does not name its history, which goes away with the lab', async () => {
  const dir = tempDir();
  writeFileSync(join(dir, 'typed'), 'a\nload register --ops 20 --rate max\nquit\n');
  const words = ['lab', 'solve', 'behind', '--dir', labs, '--from', join(dir, 'typed')];
  const { stdout } = await shell().say([...words, '--student', 'Cy', '--out', join(dir, 'out.json')]);
  expect(stdout).toContain('l1: register');
  expect(stdout).not.toContain('l1.ndjson');
});
