import { describe, expect, test } from 'vitest';
import { readCommandLines } from '../../../src/app/lab/command-lines.ts';
import { chaptersOf } from '../../../src/app/lab/lab.ts';
import type { LabStep } from '../../../src/app/lab/lab-run.ts';
import { mistake } from '../../../src/app/lab/mistake.ts';
import { errorStep } from '../../../src/app/lab/other-steps.ts';
import { readLab } from '../../../src/app/lab/read-lab.ts';
import { hideFolder } from '../../../src/app/lab/run-dir.ts';
import { skeleton } from '../../../src/app/lab/skeleton.ts';
import { commandLines, outputLines } from '../../../src/app/tui/lab/command-lines.ts';
import { labLines } from '../../../src/app/tui/lab/frame.ts';
import { keyFor, labKeys } from '../../../src/app/tui/lab/keys.ts';
import { LabModel, type LabKeyEffect } from '../../../src/app/tui/lab/model.ts';
import { observePage } from '../../../src/app/tui/lab/pages.ts';
import { proseLines } from '../../../src/app/tui/lab/prose.ts';
import { shellLines } from '../../../src/lib/shell-lines.ts';
import { plainPainter, lineText, widthOf } from '../../../src/app/tui/line.ts';
import { sample } from '../../cluster/client/sample.ts';

const lab = readLab('one', 'one.md', skeleton);

function modelOf(columns = 80, rows = 24, ascii = false, of = lab): LabModel {
  const progress = { chapter: 0, answers: [] };
  const course = { lab: of, chapters: chaptersOf(of) };
  return new LabModel({ course, progress, ascii, called: 'replab', size: { columns, rows } });
}

const screen = (model: LabModel): readonly string[] => labLines(model, plainPainter);

function press(model: LabModel, name: string): LabKeyEffect | null {
  return keyFor(model, name)?.press(model) ?? null;
}

function steps(): readonly LabStep[] {
  return chaptersOf(lab)[0]!
    .sections.flatMap(({ parts }) => parts.flatMap((part) => (part.kind === 'block' ? [part.block] : [])))
    .flatMap(({ mark, commands }) =>
      commands.map(({ line, text, comment }, i) => ({
        kind: 'command',
        line,
        text,
        comment,
        mark,
        verdict: 'passed',
        exit: 0,
        event: i === 0 ? line : null,
        ms: 12,
        said: text.startsWith('get') ? (text.includes('stale') ? 'old' : 'new') : 'ok 1@n1/3, on 1 of 3',
        document: null,
      })),
    );
}

/** Every page, as its reader comes by them. */
function gallery(model: LabModel): string {
  const shots: string[] = [];
  const shoot = (): number => shots.push(screen(model).join('\n'));
  shoot();
  press(model, 'h');
  press(model, 'b');
  shoot();
  expect(press(model, 'enter')).toBe('play');
  model.began();
  for (const step of steps().slice(0, 4)) model.stepped(step);
  shoot();
  for (const step of steps().slice(4)) model.stepped(step);
  model.ended({
    verdict: 'passed',
    right: 1,
    after: [
      {
        heading: 'Explain',
        text: 'n3 was **cut off** (event 21).\n\n- a list\n- of `two`\n\n```\ncode\n```',
      },
    ],
    snapshot: sample(),
  });
  for (const page of ['run', 'observe', 'explain']) {
    expect(model).toMatchObject({ phase: page, scroll: 0 });
    shoot();
    while (model.isMoreBelow) {
      press(model, 'enter');
      shoot();
    }
    if (page !== 'explain') press(model, 'enter');
  }
  const { columns } = model.size;
  return shots.map((shot) => `${'='.repeat(columns)}\n${shot}\n`).join('');
}

describe('golden frames of a lab', () => {
  test.for([
    [80, 24, false],
    [60, 15, true],
    [120, 40, false],
  ] as const)('%ix%i, ascii %s', async ([columns, rows, ascii]) => {
    const shown = gallery(modelOf(columns, rows, ascii));
    await expect(shown).toMatchFileSnapshot(`golden/lab-${columns}x${rows}${ascii ? '-ascii' : ''}.txt`);
  });

  test('fits, whatever the size', () => {
    for (const [columns, rows] of [
      [80, 24],
      [40, 10],
      [20, 6],
      [12, 3],
      [200, 60],
    ] as const) {
      for (const shot of gallery(modelOf(columns, rows)).split(`${'='.repeat(columns)}\n`)) {
        const lines = shot.replace(/\n$/, '').split('\n');
        expect(lines.length).toBeLessThanOrEqual(rows);
        for (const line of lines) expect(widthOf(line)).toBeLessThanOrEqual(columns);
      }
    }
  });
});

describe('keys of a lab', () => {
  test('no key means two things at once', () => {
    const model = modelOf();
    for (const at of ['predict', 'run', 'observe', 'explain'] as const) {
      model.phase = at;
      const names = labKeys.filter((key) => key.applies(model)).flatMap((key) => key.keys);
      const twice = names.filter((name, i) => names.indexOf(name) !== i);
      // `b` answers while a question is open, and goes back elsewhere.
      expect(twice.filter((name) => name !== 'b')).toEqual([]);
    }
  });

  test('nothing runs before a prediction is made or skipped', () => {
    const model = modelOf();
    expect(press(model, 'enter')).toBeNull();
    expect(model.phase).toBe('predict');
    expect(press(model, 's')).toBe('play');
  });

  test('later pages are hidden until they are reached', () => {
    const model = modelOf();
    press(model, 'a');
    model.began();
    expect(press(model, 'enter')).toBeNull();
    expect(model.phase).toBe('run');
    expect(screen(model).join('\n')).not.toContain('OBSERVED');
  });
});

test('a reader who comes back finds the answer and the score again, and the first answer counts', () => {
  const model = modelOf();
  press(model, 'a');
  model.began();
  model.ended({ verdict: 'passed', right: 1, after: [], snapshot: null });
  const left = model.progress;
  const { course, size } = model;
  const again = new LabModel({ course, progress: left, ascii: false, called: 'replab', size });
  expect(again).toMatchObject({ at: 0, state: { choice: 0 }, score: { right: 0, asked: 1 } });
  press(again, 'b');
  again.began();
  again.ended({ verdict: 'passed', right: 1, after: [], snapshot: null });
  expect(again.score).toEqual({ right: 0, asked: 1 });
});

test('a mistake that shows only as the lab runs is told with its line', () => {
  const model = modelOf();
  model.began();
  model.stepped(errorStep(mistake('one.md', 23, 'There is no field "valeu" here.')));
  model.ended({ verdict: 'mistake', right: null, after: [], snapshot: null });
  const shown = screen(model).join('\n');
  expect(shown).toContain('one.md:23  There is no field "valeu" here.');
  expect(shown).toContain('Correct the file');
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
  const text = '__proto__ 2*3*4 `a**b` <x> &amp;';
  expect(proseLines(text, 40, false).map(lineText)).toEqual([text]);
});

test.for([
  [
    'a fence below a tag',
    '<summary>Hint</summary>\n```\na\nb\n```',
    ['<summary>Hint</summary>', '', '  a', '  b'],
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
      readCommandLines('', 1, text).flatMap(({ words }) =>
        words.map((word) => word.replaceAll(/\n */g, ' ')),
      );
    expect(wordsOf(lines.join('\n'))).toEqual(wordsOf(command));
  }
});

test('long SQL breaks between its words, but not in a text or a comment; a continued line leaves no gap', () => {
  const typed = `sql "DELETE FROM a; INSERT INTO b VALUES ('one two three');\n  SELECT 1" \\\n  --hold 1s`;
  expect(shellLines(readCommandLines('', 1, typed)[0]!.text, 34)).toEqual([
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
    outputLines(model, { ...steps()[0]!, said: json }),
    proseLines(`\`\`\`\n${json}\n\`\`\``, 40, false),
  ].map((shown) => shown.map(lineText))) {
    expect(lines.filter((line) => line.length > 40)).toEqual([]);
    expect(lines.join('').replaceAll(' ', '')).toBe(json);
  }
});

test('the cluster after a run: a halted node is no follower, and keys are counted only if there are some', () => {
  const model = modelOf();
  const snapshot = sample();
  const nodes = snapshot.nodes.map((node, i) => ({
    ...node,
    keys: 0,
    stopped: i === 1 ? 'halted at 1' : null,
  }));
  model.began();
  model.ended({ verdict: 'passed', right: null, after: [], snapshot: { ...snapshot, nodes } });
  const shown = observePage(model).map(lineText).join('\n');
  expect(shown).toContain(`${model.glyphs.down} n2  halted`);
  expect(shown).not.toContain('keys');
});

test('output keeps a row with a path in the folder of the run, but not a line that has only the path', () => {
  const said = 'up\n  state  /a run/replab/c\nn1  4096  /a run/replab/c/n1/disk-1/pages.db';
  expect(hideFolder(said, '/a run')).toBe('up\nn1  4096  …/n1/disk-1/pages.db');
});

test('a question that is explained later has no page for it', () => {
  const text = skeleton.replace(
    '## Hints',
    '## Predict more\n\nWhat?\n\n- A. <!-- true -->\n- B. <!-- false -->\n\n## Hints',
  );
  const own = readLab('one', 'one.md', text);
  const model = modelOf(80, 24, false, own);
  expect(model.pages).toEqual(['predict', 'run', 'observe']);
  model.show('observe');
  expect(model.progress.chapter).toBe(1);
  screen(model);
  press(model, 'enter');
  expect(model).toMatchObject({ at: 1, phase: 'predict' });
});
