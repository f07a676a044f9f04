import { createElement } from 'react';
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test, vi } from 'vitest';
import { readCommandLines } from '../../../../src/app/labs/parse/command-lines.ts';
import { blocksOf, chaptersOf } from '../../../../src/app/labs/lab.ts';
import { mistake, MistakeList } from '../../../../src/app/labs/parse/mistake.ts';
import { errorStep, noStep } from '../../../../src/app/labs/run/other-steps.ts';
import { nameOfCommand, readPlainAnswer } from '../../../../src/app/labs/player/plain-command.ts';
import { findShownKeys, planLab } from '../../../../src/app/labs/player/plan-screens.ts';
import { readLab } from '../../../../src/app/labs/parse/read-lab.ts';
import { hideFolder } from '../../../../src/app/labs/run/run-dir.ts';
import { commandsOfScreen, findStartLine, startsAnew } from '../../../../src/app/labs/player/step-screen.ts';
import { commandLines, outputLines } from '../../../../src/app/labs/screens/lab/command-lines.ts';
import { labFrameOf } from '../../../../src/app/labs/screens/lab/frame.ts';
import { LabScreen } from '../../../../src/app/labs/screens/lab/lab-screen.tsx';
import { renderRows } from '../../../../src/app/watch/components/screen.tsx';
import { keyFor, labKeys } from '../../../../src/app/labs/screens/lab/keys.ts';
import {
  LabModel,
  type LabKeyEffect,
  type LabModelOptions,
} from '../../../../src/app/labs/screens/lab/model.ts';
import { proseLines } from '../../../../src/app/text/prose.ts';
import { shellLines } from '../../../../src/lib/shell-lines.ts';
import { lineText, widthOf } from '../../../../src/app/text/line.ts';
import { root } from '../../../support/root.ts';
import { drawFake, fakePlayer, markedLab } from './played-lab.ts';

const lab = readLab('one', 'one.md', markedLab);

function modelOf(columns = 80, rows = 24, options: Partial<LabModelOptions> = {}): LabModel {
  return new LabModel({
    player: fakePlayer(lab),
    position: {
      track: 'course',
      number: 14,
      total: 57,
      done: 14,
      part: 'Lag',
      next: { name: 'two', number: 15 },
    },
    progress: { chapter: 0, answers: [] },
    ascii: false,
    called: 'replab',
    size: { columns, rows },
    draw: drawFake,
    ...options,
  });
}

const screen = (model: LabModel): string =>
  renderRows(createElement(LabScreen, { frame: labFrameOf(model) }), model.size.columns, false).join('\n');

async function press(model: LabModel, ...names: readonly string[]): Promise<LabKeyEffect | null> {
  let effect: LabKeyEffect | null = null;
  for (const name of names) {
    effect = keyFor(model, name)?.press(model) ?? null;
    if (effect === 'play') await model.play(() => {});
  }
  return effect;
}

/** Every screen, as a reader comes by it who always answers a. */
async function* walk(model: LabModel): AsyncGenerator<string> {
  do {
    yield screen(model);
    if (!model.isMoreBelow) await press(model, 'a');
  } while ((await press(model, 'enter')) !== 'go-on');
}

describe('golden frames of a lab', () => {
  test.for([
    [80, 24, false],
    [60, 15, true],
    [120, 40, false],
  ] as const)('%ix%i, ascii %s', async ([columns, rows, ascii]) => {
    let shown = '';
    for await (const shot of walk(modelOf(columns, rows, { ascii })))
      shown += `${'='.repeat(columns)}\n${shot}\n`;
    await expect(shown).toMatchFileSnapshot(`golden/lab-${columns}x${rows}${ascii ? '-ascii' : ''}.txt`);
  });

  test.for([
    [40, 10],
    [20, 6],
    [12, 3],
    [200, 60],
  ] as const)('fits %ix%i', async ([columns, rows]) => {
    for await (const shot of walk(modelOf(columns, rows))) {
      expect(shot.split('\n').length).toBeLessThanOrEqual(rows);
      expect(shot.split('\n').filter((line) => widthOf(line) > columns)).toEqual([]);
    }
  });
});

test('shipped labs: no step plays the writes that the step before has hidden after its picture', () => {
  for (const file of globSync('labs/**/*.md', { cwd: root, exclude: ['**/README.md', 'labs/notes.md'] })) {
    const steps = planLab(readLab('one', file, readFileSync(join(root, file), 'utf8')))
      .flatMap((plan) => [...plan.opening, ...plan.screens])
      .filter(({ pictureLine }) => pictureLine !== null);
    const played = steps.slice(1).flatMap((step, i) => {
      if (startsAnew(step) || findStartLine(step) !== null) return [];
      return commandsOfScreen(steps[i]!).filter(({ line }) => line > steps[i]!.pictureLine!);
    });
    const changing = played.filter(
      (one) => !['expect', 'wait', 'status', 'down'].includes(nameOfCommand(one)),
    );
    expect(changing, file).toEqual([]);
  }
});

test('shipped labs: the answer is within three screens at 80x24, and no command or prose is lost', async () => {
  const files = globSync('labs/**/*.md', { cwd: root, exclude: ['**/README.md', 'labs/notes.md'] });
  expect(files.length).toBeGreaterThanOrEqual(57);
  for (const file of files) {
    const own = readLab('one', file, readFileSync(join(root, file), 'utf8'));
    if (blocksOf(own).length === 0) continue;
    const plans = planLab(own);
    const screens = plans.flatMap((plan) => [...plan.opening, ...plan.screens]);
    expect(screens.flatMap(commandsOfScreen)).toEqual(blocksOf(own).flatMap(({ commands }) => commands));
    const shown = [
      ...plans.flatMap(({ intro, lead }) => [...intro, ...lead]),
      ...screens.flatMap(({ items }) => items),
    ];
    const lost = own.sections
      .flatMap(({ parts }) => (parts.some(({ kind }) => kind === 'block') ? parts : []))
      .filter((part) => part.kind === 'text' && !part.markdown.startsWith('# '))
      .filter(({ line }) => !shown.some((item) => item.kind === 'text' && item.line === line));
    expect(lost, file).toEqual([]);
    const model = modelOf(80, 24, { player: fakePlayer(own) });
    const distances: number[] = [];
    let since = 0;
    for await (const shot of walk(model)) {
      since = model.page === 'question' ? 0 : since + 1;
      if (shot.includes('You predicted a. The answer is b)')) distances[model.at] ??= since;
    }
    const questions = chaptersOf(own).filter(({ question }) => question !== null);
    expect(
      distances.filter((one) => one <= 3),
      file,
    ).toHaveLength(questions.length);
  }
});

describe('marks', () => {
  test('a comment keeps its sentences without the marks, and keys hold from their line on', () => {
    const commands = blocksOf(lab)[1]!.commands;
    expect([commands[0]!.comment, commands[4]!.comment]).toEqual([
      'n3 is cut off.',
      'n3 still answers with the old value.',
    ]);
    expect([findShownKeys(lab, commands[0]!.line - 1), findShownKeys(lab, 1000)]).toEqual([undefined, ['x']]);
  });

  test('a mark that cannot work is reported with its line, and commas separate keys', () => {
    const lines = [
      '# setup: a',
      '# show: x, y,"a,b"',
      '# output: "open',
      'put x 1 # Point: b',
      '# check: c',
      '',
      '# Prose.',
      '# point: d',
    ];
    const flawed: number[] = [];
    const [command] = readCommandLines(new MistakeList('one.md'), 1, lines.join('\n'), ({ line }) =>
      flawed.push(line),
    );
    expect(flawed).toEqual([1, 3, 4, 5, 8]);
    expect(command!.marks!.keys).toEqual(['x', 'y', 'a,b']);
  });

  test('without a point, the saved result decides, and the steps before it are merged', () => {
    const text = markedLab
      .replace('point:', '')
      .replace('# Another', `${'# One more.\nput y 1\n'.repeat(9)}# Another`);
    const { screens } = planLab(readLab('one', 'one.md', text))[0]!;
    expect(screens.findIndex(({ isAnswer }) => isAnswer)).toBe(2);
    expect(commandsOfScreen(screens[2]!)[0]!.text).toBe('get x --read n3 --save stale');
  });

  test.for([
    ['get', { said: 'replab: a value\nevent 13' }, undefined, ['replab: a value', 'event 13']],
    ['put', { said: 'ok 1@n1/3', brief: 'ok' }, undefined, ['ok']],
    ['put', { said: 'ok 1@n1/3', brief: 'ok' }, ['@n1'], ['ok 1@n1/3']],
    ['get', { said: 'NODE\nn1 0@n1/2', brief: 'NODE\nn1 n1:2' }, ['NODE', '@'], ['NODE', 'n1 0@n1/2']],
    [
      'put',
      { said: 'No.\nf3 (isolate n1) is in\n       force.', document: { error: {} } },
      undefined,
      ['No.', '`isolate n1` is active.'],
    ],
    ['kill', { said: 'n1 killed' }, undefined, []],
    ['load', { said: 'reads 1\nwrites 2' }, ['writes'], ['writes 2']],
    ['load', { said: 'reads 1\nwrites 2' }, ['other'], ['reads 1', 'writes 2']],
    [
      'kill',
      { said: 'No.\nCut.', document: { seen: 8, document: { error: {} } } },
      undefined,
      ['refused: No.', 'Cut.'],
    ],
  ] as const)('the answer of %s: %j', ([name, step, wanted, lines]) => {
    expect(readPlainAnswer({ words: [name] }, { ...noStep, ...step }, wanted).lines).toEqual(lines);
  });
});

describe('output that a step leaves out', () => {
  const sizes = [
    [80, 24],
    [100, 30],
    [120, 40],
  ] as const;
  /** The screen of the command `log`, which prints 24 lines that each take two rows or more. */
  async function showLog(mark: string, columns: number, rows: number): Promise<string> {
    const marked = readLab('one', 'one.md', markedLab.replace('\nlog\n', `\n${mark}log\n`));
    const said = Array.from({ length: 24 }, (_, i) => `begin-${i} ${'word '.repeat(30)}end-${i}.`).join('\n');
    const player = fakePlayer(marked, (step) => (step.text === 'log' ? { ...step, said } : step));
    for await (const shot of walk(modelOf(columns, rows, { player })))
      if (shot.includes('$ replab log')) return shot;
    throw new Error('No screen shows the command.');
  }

  test.for(sizes)('at %ix%i, each line is whole or counted', async ([columns, rows]) => {
    for (const mark of ['', '# output: begin-3 begin-5\n', '# output: begin-1\n', '# output:\n']) {
      const shot = await showLog(mark, columns, rows);
      const [begun, ended] = [/(?<=begin-)\d+/g, /(?<=end-)\d+/g].map((side) => shot.match(side) ?? []);
      const counts = shot.match(/\d+(?= more lines?| lines? hidden)|(?<=\(\+)\d+/g) ?? [];
      expect(ended, mark).toEqual(begun);
      expect(begun!.length + counts.reduce((sum, one) => sum + Number(one), 0), mark).toBe(24);
    }
  });

  test('the lines that `output:` hides are counted beside the command, and not after its list', async () => {
    const shot = await showLog('# output: begin-3 begin-5\n', 80, 24);
    expect(shot).toMatch(/\$ replab log {2}\(22 lines hidden\)$/m);
    expect(shot).toMatch(/end-5\.$/m);
  });

  test('the mark `output:` chooses the whole of a folded sentence of an error', () => {
    const said = 'No.\nIt has only the published\n  columns, so data would be lost.';
    const step = { ...noStep, said, document: { error: {} } };
    expect(readPlainAnswer({ words: ['promote'] }, step, ['publish'])).toEqual({
      lines: ['It has only the published columns, so data would be lost.'],
      omitted: 1,
    });
  });
});

describe('keys of a lab', () => {
  test('no key means two things at once', async () => {
    const model = modelOf();
    for await (const _ of walk(model)) {
      const names = labKeys.filter((key) => key.applies(model)).flatMap((key) => key.keys);
      // `b` answers while a question is open, and goes back elsewhere.
      expect(names.filter((name, i) => names.indexOf(name) !== i && name !== 'b')).toEqual([]);
    }
  });

  test('nothing after a question runs before a prediction is made or skipped', async () => {
    const model = modelOf();
    expect(await press(model, 'enter', 'enter', 'enter')).toBeNull();
    expect(model.page).toBe('question');
    expect(model.state.steps).toHaveLength(3);
    expect(await press(model, 's')).toBe('play');
  });

  test('a step waits for the run', async () => {
    const model = modelOf();
    const playing = model.play(() => {});
    expect(keyFor(model, 'enter')).toBeNull();
    expect(screen(model)).toContain('0 of 3 commands have run');
    await playing;
  });

  test('back and forward run nothing again, and d shows what is folded', async () => {
    const player = fakePlayer(lab);
    const model = modelOf(80, 24, { player });
    await press(model, 'enter', 'enter', 's', 'enter');
    const [point, play] = [screen(model), vi.spyOn(player, 'play')];
    await press(model, ...Array<string>(4).fill('left'), ...Array<string>(4).fill('right'));
    expect(screen(model)).toBe(point);
    expect(play).not.toHaveBeenCalled();
    await press(model, 'd');
    expect(screen(model)).toMatch(/--save stale.*expect 'stale.value = "old"'\s+true/s);
  });
});

test('a reader who comes back finds the answer and the score again, and the first answer counts', async () => {
  const model = modelOf();
  await press(model, 'enter', 'enter', 'a', 'enter');
  const again = modelOf(80, 24, { progress: model.progress });
  expect(again).toMatchObject({ at: 0, state: { choice: 0 }, score: { right: 0, asked: 1 } });
  expect(await press(again, 'enter', 'enter', 'b', 'enter')).toBe('play');
  expect(again.score).toEqual({ right: 0, asked: 1 });
});

test('a mistake that shows only as the lab runs is told with its line', async () => {
  const player = fakePlayer(lab, () => errorStep(mistake('one.md', 23, 'There is no field "valeu" here.')));
  const model = modelOf(80, 24, { player });
  await press(model, 'enter');
  expect(screen(model)).toMatch(/Correct the file.*one.md:23\s+There is no field "valeu" here./s);
});

test('prose: paragraphs are filled, lists hang, links are their text, control characters are shown', () => {
  expect(proseLines('*she* must, a * b', 40, false).map(lineText)).toEqual(['she must, a * b']);
  expect(proseLines('at /a/long/path/of/it', 10, false).map(lineText)).toEqual([
    'at',
    '/a/long/pa',
    'th/of/it',
  ]);
  const shown = proseLines(
    'A [link](x.md) and\nmore\u0007.\n\n- an item that is long\n- two\n\n1. one\n2. two',
    14,
    false,
  ).map(lineText);
  expect(shown).toEqual([
    'A link and',
    String.raw`more\u{7}.`,
    '',
    '- an item that',
    '  is long',
    '- two',
    '',
    '1. one',
    '2. two',
  ]);
});

test('prose: names, products and code keep the signs that Markdown takes for emphasis', () => {
  const text = '__proto__ 2*3*4 `a**b` <x> `&amp;` &constructor;';
  expect(proseLines(text, 60, false).map(lineText)).toEqual([text]);
});

test.for([
  [
    'a fence below a tag',
    '<summary>Hint</summary>\n```\na\nb\n```',
    ['<summary>Hint</summary>', '', '  a', '  b'],
  ],
  [
    'a nested list',
    '1. a\n   - b &lt; &#99;\n   - [x] d\n2. e',
    ['1. a', '   - b < c', '   - [x] d', '2. e'],
  ],
  ['a list below a tag', '<div>\n- a\n- b', ['<div>', '', '- a', '- b']],
  ['a table with a short rule', '| a | b |\n|---|\n| 1 | 2 |', ['a  b', '1  2']],
] as const)('prose: %s keeps its lines', ([, markdown, lines]) => {
  expect(proseLines(markdown, 40, false).map(lineText)).toEqual(lines);
});

test('prose: a table has columns; a cell without room goes on below, and nothing is cut off', () => {
  const table = '| way | costs |\n| --- | --- |\n| token | a wait, once in a while |\n| leader | all |';
  expect(proseLines(table, 40, false).map(lineText)).toEqual([
    'way     costs',
    'token   a wait, once in a while',
    'leader  all',
  ]);
  expect(proseLines(table, 24, false).map(lineText)).toEqual([
    'way     costs',
    'token   a wait, once in',
    '        a while',
    'leader  all',
  ]);
  expect(proseLines('| /a/very/long/path | one two three |', 20, false).map(lineText)).toEqual([
    '/a/very/l  one two',
    'ong/path   three',
  ]);
});

test('prose: a table whose columns would cut a word puts the entries of a row below each other', () => {
  const table = '| stack | fails | fix |\n| - | - | - |\n| pg | vanish | connectionTimeoutMillis of 2 s |';
  expect(proseLines(table, 32, false).map(lineText)).toEqual([
    'pg',
    '  fails: vanish',
    '  fix: connectionTimeoutMillis',
    '    of 2 s',
  ]);
});

test('a command that is longer than a line can be copied as it is shown', () => {
  for (const command of [
    'load register --reads 90% --region ap --read nearest --clients 8 --rate max --ops 40 --save far',
    `put 'a  key that has blanks in it' "and a value that has some too"`,
    `expect 'nodes[id="n2"].received.index < second.at.index and stale.value = "green"' --within 5s`,
  ]) {
    const lines = shellLines(command, 40);
    expect(lines.length).toBeGreaterThan(1);
    expect(lines.filter((line) => line.length > 40)).toEqual([]);
    const wordsOf = (text: string): readonly string[] =>
      readCommandLines(new MistakeList(''), 1, text).flatMap(({ words }) =>
        words.map((word) => word.replaceAll(/\n */g, ' ')),
      );
    expect(wordsOf(lines.join('\n'))).toEqual(wordsOf(command));
  }
});

test('long SQL breaks between its words, but not in a text or a comment; a continued line leaves no gap', () => {
  const typed = `sql "DELETE FROM a; INSERT INTO b VALUES ('one two three');\n  SELECT 1" \\\n  --hold 1s`;
  expect(shellLines(readCommandLines(new MistakeList(''), 1, typed)[0]!.text, 34)).toEqual([
    'sql "DELETE FROM a;',
    '  INSERT INTO b VALUES',
    "  ('one two three');",
    '  SELECT 1" --hold 1s',
  ]);
  expect(shellLines('sql "SELECT 1 -- one two three"', 20).at(-1)).toBe('  "SELECT 1 -- one two three"');
});

test('the screen cuts off no part of a command, of JSON or of code', () => {
  const model = modelOf(40);
  const json = JSON.stringify({ op: 'insert', table: 'guests', old: null, new: { name: 'A'.repeat(50) } });
  for (const lines of [
    commandLines(model, json),
    outputLines(model, { ...noStep, text: '', verdict: 'passed', said: json }),
    proseLines(`\`\`\`\n${json}\n\`\`\``, 40, false),
  ].map((shown) => shown.map(lineText))) {
    expect(lines.filter((line) => line.length > 40)).toEqual([]);
    expect(lines.join('').replaceAll(' ', '')).toBe(json);
  }
});

test('output shortens each path in the folder of the run', () => {
  const said = 'log: /a run/replab/c\nn1  4096  /a run/replab/c/n1/disk-1/pages.db';
  expect(hideFolder(said, '/a run')).toBe('log: …/replab/c\nn1  4096  …/n1/disk-1/pages.db');
});

test('a question without commands has a page for its answer, and none for an explanation', async () => {
  const text = markedLab.replace(
    '## Hints',
    '## Predict more\n\nWhat?\n\n- A. <!-- true -->\n- B. <!-- false -->\n\n## Hints',
  );
  const model = modelOf(80, 24, { player: fakePlayer(readLab('one', 'one.md', text)) });
  await press(model, 'enter', 'enter', 'b', 'enter');
  expect(screen(model)).toContain('You were right: b) The old value.');
  expect(model.progress.chapter).toBe(1);
  await press(model, 'enter');
  expect(model).toMatchObject({ at: 1, page: 'question' });
});

test('a point keeps the reason for a refusal, also where room is short', async () => {
  const own = readLab('one', 'one.md', readFileSync(join(root, 'labs/leader-follower.md'), 'utf8'));
  const shots: string[] = [];
  for await (const shot of walk(modelOf(80, 20, { player: fakePlayer(own) }))) shots.push(shot);
  expect(shots.find((shot) => shot.includes('The answer is'))).toContain('It is a follower.');
});

test('the point and the verdict wait for the end of the slow motion, and the picture keeps its place', async () => {
  const model = modelOf();
  for await (const shown of walk(model)) if (shown.includes('The answer is')) break;
  const ended = screen(model);
  vi.spyOn(model.motion, 'moment', 'get').mockReturnValue({} as never);
  const playing = screen(model);
  expect(ended).toMatch(/◆[^]*The answer is[^]*picture of/);
  expect(playing).not.toMatch(/◆|→|The answer is/);
  const findPicture = (text: string) => text.split('\n').findIndex((line) => line.includes('picture of'));
  expect(findPicture(playing)).toBe(findPicture(ended));
});
