// @module-tag full
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { markLabDone, saveProgress } from '../../src/app/labs/course/progress.ts';
import { openLab } from '../../src/app/labs/catalogue.ts';
import { courseLabs, tourLabs } from '../../src/app/labs/course/syllabus.ts';
import { findSample } from '../house/samples.ts';
import { missingLines, splitTranscript } from '../house/transcripts.ts';
import { tempDir } from '../support/until.ts';
import { shell } from './replab.ts';
import { expectEnd, inTerminal } from './watching.ts';

test('Enter leads from the screen of an exercise to its task, and from there to the next lab', async () => {
  const own = shell();
  const at = courseLabs.indexOf('exercise-why-replicate');
  for (const name of courseLabs.slice(0, at))
    saveProgress(join(own.env['XDG_STATE_HOME']!, 'replab'), openLab(null, name), {
      chapter: 0,
      answers: [],
      done: true,
    });
  const watching = inTerminal(own, 'lab next', { env: { CI: '' }, rows: 60 });
  const { terminal } = watching;
  await terminal.shows(`lab ${at + 1} of`);
  // The number of steps does not matter here, and a task ignores empty lines.
  const readOn = (): string => {
    const text = terminal.lines().join('\n');
    if (terminal.isAlternate()) terminal.type(text.includes('Answer with a letter') ? 'b' : '\r');
    return text;
  };
  await expect.poll(readOn, { interval: 100 }).toContain('0 of 4 commands');
  terminal.type('done\r');
  await terminal.shows(`lab ${at + 2} of`);
  terminal.type('q');
  await expectEnd(watching, 0, `You left the lab ${courseLabs[at + 1]}`);
  expect(await own.json('lab')).toMatchObject({ done: at + 1, next: { number: at + 2 } });
});

test('the tour passes over the other labs, and a reader who leaves `lab step` sees the place', async () => {
  const own = shell();
  for (const name of tourLabs.slice(0, 2))
    markLabDone(join(own.env['XDG_STATE_HOME']!, 'replab'), openLab(null, name));
  const next = { name: tourLabs[2], number: 3 };
  expect(await own.json('lab', 'next', '--tour')).toMatchObject({
    track: 'tour',
    total: tourLabs.length,
    done: 2,
    next,
  });
  const watching = inTerminal(own, 'lab next --tour', { env: { CI: '' } });
  await watching.terminal.shows(`tour 3 of ${tourLabs.length}`);
  watching.terminal.type('q');
  await expectEnd(watching, 0, 'lab next --tour');
  const { stdout } = await own.run(['lab', 'step', '2'], { input: 'q\n' });
  expect(stdout).toContain(`You left ${courseLabs[1]} (lab 2 of ${courseLabs.length}).`);
});

test('the tour shows the picture of labs/README.md', { tags: 'commit' }, async () => {
  const { shown } = splitTranscript(findSample('labs/README.md', 'lab next --tour'))[0]!;
  const watching = inTerminal(shell(), 'lab next --tour', { env: { CI: '' }, columns: 78, rows: 30 });
  const { terminal } = watching;
  await terminal.shows('Enter starts the cluster');
  terminal.type('\r');
  await expect.poll(() => missingLines(shown, terminal.lines().join('\n'))).toEqual([]);
  terminal.type('q');
  await expectEnd(watching, 0, 'lab next --tour');
});

test('a practice task is no part of an answer file, or of its grade', async () => {
  const own = shell();
  const file = join(tempDir(), 'ada.json');
  const solved = await own.run(
    ['lab', 'solve', 'lost-request', '--student', 'Ada', '--out', file, '--json'],
    { input: 'b\n' },
  );
  expect(JSON.parse(solved.stdout)).toMatchObject({ exit: 0, questions: [{ verdict: 'right' }], tasks: [] });
  const graded = await own.ok('lab', 'grade', file);
  expect(graded).toContain('all right');
  expect(graded).not.toContain('another text');
});
