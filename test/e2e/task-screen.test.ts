// @module-tag full
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { root } from '../support/root.ts';
import { tempDir, until } from '../support/until.ts';
import { folderOf, kept, labOf } from './labs.ts';
import { shell } from './replab.ts';
import { expectEnd, inTerminal } from './watching.ts';

const small = { env: { CI: '' }, columns: 80, rows: 24 };

test(
  'a task keeps its goal in view, ticks its parts, and writes the answer that it has judged',
  { tags: 'commit' },
  async () => {
    const [own, out] = [shell(), join(tempDir(), 'mine.json')];
    const labs = join(root, 'test/example-course/labs');
    const watching = inTerminal(own, `lab solve behind --dir ${labs} --student Cy --out ${out}`, small);
    const { terminal } = watching;
    await terminal.shows('Your first answer counts');
    terminal.type('skip\r');
    await terminal.shows('Press Enter to see why');
    terminal.type('\r');
    await terminal.shows('Press Enter to go on');
    terminal.type('\r');
    await terminal.shows('✓ Both nodes run.');
    terminal.type('isol\t');
    await terminal.shows('> isolate ');
    terminal.type('n2\rput a 1\r');
    await terminal.shows('replab finds 1, not 2.');
    terminal.type('wait caught-up\r');
    await terminal.shows('Ctrl-C stop');
    terminal.type('\u0003');
    await terminal.shows('You stopped the command.');
    terminal.type('\u001B[200~put b 2\n\u001B[201~');
    await terminal.shows('RIGHT.');
    expect(terminal.lines()[1]).toContain('Make n2 lack exactly two keys');
    expect(terminal.lines().join('\n')).toMatch(/✓ n2 lacks exactly two keys[^]*client: put b 2/);
    terminal.type('\r');
    await expectEnd(watching, 10, 'Hand in');
    expect(JSON.parse(readFileSync(out, 'utf8'))).toMatchObject({
      tasks: [{ commands: ['isolate n2', 'put a 1', 'put b 2'], verdict: 'right' }],
    });
    expect(kept(own)).toEqual([]);
  },
);

test('without a screen, a lab that is only a task asks it in lines, and says in words what is missing', async () => {
  const own = shell();
  const watching = inTerminal(own, 'lab run try-single-leader', {
    env: { CI: '', TERM: 'dumb' },
    columns: 200,
  });
  const { terminal } = watching;
  await terminal.shows('To watch from another terminal');
  terminal.type('put a 1\rcheck\r');
  await terminal.shows('WRONG');
  expect(terminal.written()).not.toContain('Seen:');
  terminal.type('quit\r');
  await expectEnd(watching, 0, 'stay open');
});

test.for([
  ['Ctrl-C', '\u0003', 130],
  ['Ctrl-D after a pasted line', 'status\r\u0004', 0],
] as const)('the prompt of a task has a history, and ends with %s', async ([, keys, exit]) => {
  const env = { CI: '', INK_SCREEN_READER: 'true' };
  const watching = inTerminal(shell(), 'lab run try-single-leader', { env, columns: 200 });
  const { terminal } = watching;
  const typeAtPrompt = async (nth: number, text: string): Promise<void> => {
    await expect.poll(() => terminal.written().split('> \u001B[3G').length).toBe(nth + 1);
    terminal.type(text);
  };
  await typeAtPrompt(1, 'nonsense\r');
  await typeAtPrompt(2, '\u001B[A\r');
  await typeAtPrompt(3, keys);
  await expectEnd(watching, exit, 'nonsense');
  expect(terminal.written().match(/`?nonsense`? is not/g)).toHaveLength(2);
});

test('"what if" begins in the state of the step, and the lab goes on as if nothing had happened', async () => {
  const own = shell();
  const dir = folderOf({ one: labOf({ weak: 'put x 2\nexpect \'nodes[id="n1"].keys = 1\'' }) });
  const watching = inTerminal(own, `lab run one --dir ${dir}`, small);
  const { terminal } = watching;
  await terminal.shows('Enter starts the cluster.');
  terminal.type('\r');
  await terminal.shows('w what if');
  terminal.type('w');
  terminal.type('incr x\r');
  await terminal.shows('Ctrl-R replay');
  terminal.type('\u0012');
  await until('slow motion', () => terminal.written().includes('n1 stores "2" in its log.'));
  terminal.type('kill n1\r');
  await terminal.shows('n1 ✕ killed');
  expect(terminal.lines().join('\n')).toContain('client: incr x 1 → 2');
  terminal.type('\u001B');
  await terminal.shows('w what if');
  terminal.type('\r');
  await terminal.shows('Is it?');
  terminal.type('a\r');
  await terminal.shows('step 2 of');
  // This key appears once the chapter has run.
  await terminal.shows('w what if');
  terminal.type('q');
  await expectEnd(watching, 0, 'Right predictions: 1 of 1');
  expect(kept(own)).toEqual([]);
});
