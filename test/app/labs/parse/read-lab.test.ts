import { describe, expect, test } from 'vitest';
import { ReplabError } from '../../../../src/cluster/control/errors/errors.ts';
import { blocksOf, chaptersOf, type Lab } from '../../../../src/app/labs/lab.ts';
import { noteSkippedParts } from '../../../../src/app/labs/output/skipped.ts';
import { planLab } from '../../../../src/app/labs/player/plan-screens.ts';
import { readLab } from '../../../../src/app/labs/parse/read-lab.ts';

const front = [
  '---',
  'title: A lab',
  'notes: [1.1, 1.10]',
  'ddia: { first: 5, second: 6 }',
  'minutes: 5',
  '---',
];
const body = [
  'Some prose.',
  '',
  '```replab',
  'up --nodes 3',
  'replab put x "a b" --save w # that is it',
  '```',
  '',
  '## Predict',
  '',
  'What?',
  '',
  '- One. <!-- w.exit = 0 -->',
  '- Two,',
  '  with `code`. <!-- w.exit = 8 -->',
  '',
  '## Weak',
  '',
  '```replab weak',
  '! put x 1 --at n2',
  'put y \\',
  '  1',
  '```',
  '',
  '```replab fix',
  'heal',
  '```',
  '```replab',
  `expect 'w.exit = 0`,
  `  and true'`,
  '```',
  '',
  '## Explain',
  '',
  'It was {{ w.at.text }}.',
];

function lab(lines: readonly string[] = body, head: readonly string[] = front): Lab {
  return readLab('one', 'one.md', [...head, ...lines].join('\n'));
}

/** The line and what was expected, of a lab with something wrong in it. */
function wrong(lines: readonly string[], head: readonly string[] = front): string {
  try {
    lab(lines, head);
  } catch (error) {
    if (!(error instanceof ReplabError)) throw error;
    expect(error.code).toBe('bad-lab');
    return `${String((error as ReplabError<'bad-lab'>).facts.line)}: ${String(error.facts['detail'])}`;
  }
  return 'nothing';
}

/** `body` with the line that equals `old` replaced. */
function but(old: string, ...instead: readonly string[]): readonly string[] {
  expect(body).toContain(old);
  return body.flatMap((line) => (line === old ? instead : [line]));
}

function butFront(old: string, ...instead: readonly string[]): readonly string[] {
  expect(front).toContain(old);
  return front.flatMap((line) => (line === old ? instead : [line]));
}

describe('a lab', () => {
  test('has what its front matter says; 1.10 is no number', () => {
    expect(lab().front).toEqual({
      title: 'A lab',
      notes: ['1.1', '1.10'],
      notAlone: [],
      details: [],
      order: 1,
      ddia: { first: 5, second: 6 },
      modes: expect.arrayContaining(['single-leader']),
      engines: ['replab'],
      measures: [],
      minutes: 5,
    });
  });

  test('has its lines where they are in the file, as typed and as words', () => {
    const commands = lab().sections.flatMap(({ parts }) =>
      parts.flatMap((part) =>
        part.kind === 'block' ? part.block.commands.map((one) => ({ ...one, mark: part.block.mark })) : [],
      ),
    );
    expect(commands).toMatchObject([
      { line: 10, text: 'up --nodes 3', words: ['up', '--nodes', '3'], negated: false, mark: 'set-up' },
      {
        line: 11,
        text: 'put x "a b" --save w',
        words: ['put', 'x', 'a b', '--save', 'w'],
        negated: false,
        mark: 'set-up',
      },
      {
        line: 25,
        text: '! put x 1 --at n2',
        words: ['put', 'x', '1', '--at', 'n2'],
        negated: true,
        mark: 'weak',
      },
      { line: 26, text: 'put y 1', words: ['put', 'y', '1'], negated: false, mark: 'weak' },
      { line: 31, text: 'heal', words: ['heal'], negated: false, mark: 'fix' },
      {
        line: 34,
        text: "expect 'w.exit = 0\n  and true'",
        words: ['expect', 'w.exit = 0\n  and true'],
        negated: false,
        mark: 'set-up',
      },
    ]);
  });

  test('has the comments that explain its lines: directly above them, or at their end', () => {
    const instead = ['# Above,', '# in two lines.', 'ls', 'ls # beside', '', '# of no line', '', 'ls', 'ls'];
    const commands = blocksOf(lab(but('! put x 1 --at n2', ...instead))).flatMap((block) => block.commands);
    expect(commands.slice(2, 6).map(({ comment }) => comment)).toEqual([
      'Above, in two lines.',
      'beside',
      null,
      null,
    ]);
  });

  test('has a question, and answers that say when they are right', () => {
    const [chapter, ...others] = chaptersOf(lab());
    expect(others).toEqual([]);
    expect(chapter?.question).toEqual({
      text: 'What?',
      answers: [
        { line: 18, text: 'One.', expression: 'w.exit = 0' },
        { line: 19, text: 'Two, with `code`.', expression: 'w.exit = 8' },
      ],
    });
    expect(chapter?.sections.map(({ kind }) => kind)).toEqual(['prose', 'predict', 'prose', 'explain']);
  });

  test.for(['\r\n', '\r'])('may have a BOM, and %j as line end', (end) => {
    expect(readLab('one', 'one.md', `\uFEFF${[...front, ...body].join(end)}`).sections).toEqual(
      lab().sections,
    );
  });

  test('a second question begins a chapter', () => {
    const twice = lab([...body, ...body.slice(7, 14)]);
    expect(chaptersOf(twice).map(({ question }) => question?.text)).toEqual(['What?', 'What?']);
  });
});

describe('a file of commands is a lab:', () => {
  const linesOf = (text: string, engine?: string) =>
    blocksOf(readLab('s', 's', text, engine)).flatMap(({ commands }) =>
      commands.map(({ line, text: typed }) => `${line} ${typed}`),
    );

  test.for([
    ['bare', 'up\nput x 1', ['1 up', '2 put x 1']],
    ['as a shell script', '#!/bin/sh\r\nreplab up\r\n\r\n$ replab put x 1\r\n', ['2 up', '4 put x 1']],
    [
      'in blocks',
      '```replab\nup\n```\nText\n```sh\nreplab ls\n```\n```\nheal\n```',
      ['2 up', '6 ls', '9 heal'],
    ],
    ['beside output', '```sh\nup\n```\n```text\nc1 is up\n```', ['2 up']],
    ['below front matter', '---\nengines: [redis]\n---\nup', ['4 up --engine redis']],
    ['with a backslash in a comment', 'up # a \\\nheal', ['1 up', '2 heal']],
    [
      'beside text that only looks like commands',
      '```sh\nup\n```\nkill is next.\n\nlag grows. **Why?**\n\n- kill n1\n\n```sql\nSET x = 1;\n```\n```text\ndiff\n```\n```console\n$ replab lab run s\n```',
      ['2 up'],
    ],
    [
      'beside sentences that begin with the name of a command, or cite one',
      '```sh\nup\nwait leader\n```\nStart with three nodes\n\nstart the cluster\n\n- Check the value\n- Wait for n2\n- Expect a stale read\n\n`wait leader` ends before `diff` would. We expect "1".',
      ['2 up', '3 wait leader'],
    ],
    [
      'beside a lesson that explains checks',
      '```sh\nup\n```\nYou would expect "x = 1" here.\n\nExpect x = 1 on the leader, and nothing else.\n\n- Check\n\n**Check**\n\nAfter a write, `wait caught-up` blocks. Would `diff n1 n3` show it?',
      ['2 up'],
    ],
  ])('%s', ([, text, lines]) => {
    expect(linesOf(text)).toEqual(lines);
  });

  test.for([
    ['a list', '1. Check:\n   ```sh\n   diff\n   ```'],
    ['a quotation', '> Check:\n> ```replab\n> ! diff\n> ```'],
    ['a transcript', '\n```console\n$ replab diff\n```'],
    ['a misspelled block', '\n```repalb\ndiff\n```'],
    ['a block of Bash', '\n```Bash\ndiff\n```'],
    ['an explanation', '## Explain\n```sh\ndiff\n```'],
    ['HTML', '<details>\n```sh\ndiff\n```'],
    ['a block of an unknown language', '\n```terminal\n$ replab diff\n```'],
    ['an indented block of a list', '1. Check:\n\n       replab diff'],
    ['a paragraph', '\n\ndiff\nheal'],
    ['a block of any language', '\n```plaintext\nwait leader\n```'],
    ['a clause', '\n\nNow `wait caught-up`, then read.'],
    ['a step', '\n\n- Step 3: wait caught-up n2'],
    ['an instruction of one word', '\n\n- Verify: `diff`'],
    ['an instruction', '\n\nRun `diff n1 n2` to compare them.'],
    ['a call of npx', '\n```console\n$ npx replab diff\n```'],
    ['a call by a path', '\n```powershell\nbin/replab -c a diff\n```'],
    ['a transcript of the shell', '\n```console\nc1> diff\n```'],
    ['the second line of a paragraph', "\nNow check it:\nexpect 'last.found'"],
    ['a list, with a capital', '\n- Write\n- [ ] Wait caught-up'],
    ['a list, as code', '\n\n1. `! put x 1`'],
    ['a sentence', "\n\nThen run `replab expect 'last.found'` to see."],
    ['a table', "| check |\n| - |\n| Expect '$count(leaders) = 1' |"],
    ['a heading', "\n\n## expect 'last.found'"],
    ['a sentence without backticks', '\n\nFinally run replab wait caught-up n9 and see.'],
    ['a sentence, of one word', '\n\nFinally run replab diff and see.'],
    ['the middle of a sentence', '\n\nUse `wait caught-up` to see it.'],
    ['a sentence, in double quotes', '\n\nFinally expect "acked > 100" must hold.'],
  ])('a command in %s would not run, so it is a mistake', ([, text]) => {
    expect(() => linesOf(`\`\`\`replab\nup\n\`\`\`\n${text}`)).toThrow(/s:6 .*only text/);
  });

  test.for([
    ['put x 1', '! put x 1', false],
    ['! wait leader', 'wait leader', false],
    ['wait caught-up n2', 'wait caught-up', false],
    ['! put x 1', '! put x 1', true],
    ['wait caught-up --timeout 5s', 'replab wait caught-up', true],
  ] as const)('a script that runs `%s` may cite `%s`: %s', ([runs, cited, may]) => {
    const read = () => linesOf(`\`\`\`replab\nup\n${runs}\n\`\`\`\nThen run \`${cited}\`.`);
    if (may) expect(read()).toHaveLength(2);
    else expect(read).toThrow('only text');
  });

  test('so it is in a lab with `weak` and `fix`', () => {
    const blocks = '```replab weak\nup\n```\n```replab fix\nheal\n```\n```replab\ndiff\n```\n';
    expect(() => linesOf(`${blocks}> \`\`\`replab\n> diff\n> \`\`\``)).toThrow(/s:11 .*only text/);
  });

  test('a quote of many lines keeps each of them, and may end where another begins', () => {
    const commands = blocksOf(readLab('s', 's', `up\nput 'a\n# "b"\n\nc' "d\ne\\"\nf"\nheal`)).flatMap(
      (block) => block.commands,
    );
    expect(commands.map(({ words }) => words)).toEqual([
      ['up'],
      ['put', 'a\n# "b"\n\nc', 'd\ne"\nf'],
      ['heal'],
    ]);
  });

  test('a title does not silently turn its blocks of sh into text', () => {
    const titled = '---\ntitle: T\n---\n```sh\nup\n```\n';
    expect(() => linesOf(`${titled}\`\`\`replab\nup\n\`\`\``)).toThrow(/s:5 .*only text/);
    const quiz = readLab('s', 's', `${titled}## Predict\n\nIs it?\n\n- [x] Yes\n- [ ] No`);
    expect(noteSkippedParts(quiz)).toEqual([expect.stringMatching(/^s:5: .*only text/)]);
  });

  test('without comments, each command is a step with its own picture', () => {
    const [{ screens }] = planLab(readLab('s', 's', 'up\nput x 1\nkill leader\nfailover'));
    expect(screens).toHaveLength(4);
  });

  test('it has its first line as the title if that stands alone, and no minutes', () => {
    const fronts = ['# A failover\n\nup', '# Start.\nup'].map((text) => readLab('s', 's', text).front);
    expect(fronts).toMatchObject([{ title: 'A failover', minutes: null }, { title: 's' }]);
  });

  test('it runs on each engine and version, unless its `up` names one', () => {
    expect(linesOf('up', 'postgres@18')).toEqual(['1 up --engine postgres@18']);
    expect(readLab('s', 's', 'up --engine=Valkey@9').front.engines).toEqual(['redis']);
  });

  test('it can get a question, whose explanation needs no placeholder', () => {
    const text =
      '```\nup\n```\n## Predict\n\nIs it?\n\n- A <!-- true -->\n- B <!-- false -->\n\n## Explain\n\nSo.';
    expect(chaptersOf(readLab('s', 's', text))).toMatchObject([{ question: { text: 'Is it?' } }]);
  });
});

describe('a mistake is told with its line and what was expected:', () => {
  test.for([
    ['front matter without an end', '1: Expected front matter', wrong(body, front.slice(0, -1))],
    ['no YAML', '4: The front matter is no YAML', wrong(body, butFront('notes: [1.1, 1.10]', 'notes: [1.1'))],
    ['no fields', '2: Expected fields', wrong(body, ['---', 'title', '---'])],
    [
      'an unknown field',
      '2: There is no field titel; expected title, notes',
      wrong(body, butFront('title: A lab', 'titel: A lab')),
    ],
    ['a guess at it', 'Did you mean title?', wrong(body, butFront('title: A lab', 'titel: A lab'))],
    ['minutes', '5: `minutes` is a number', wrong(body, butFront('minutes: 5', 'minutes: five'))],
    ['order', '5: `order` is a number, such as 2', wrong(body, butFront('minutes: 5', 'order: last'))],
    ['notes', '3: `notes` is a list', wrong(body, butFront('notes: [1.1, 1.10]', 'notes: 1.1'))],
    [
      'a topic of the chapter',
      '3: `notes` has "one"; expected topics',
      wrong(body, butFront('notes: [1.1, 1.10]', 'notes: [1.1, one]')),
    ],
    [
      'an edition',
      '4: `ddia` names the chapter in both',
      wrong(body, butFront('ddia: { first: 5, second: 6 }', 'ddia: 5')),
    ],
    [
      'a third edition',
      '4: `ddia` names the chapter in both',
      wrong(body, butFront('ddia: { first: 5, second: 6 }', 'ddia: { first: 5, second: 6, third: 7 }')),
    ],
    [
      'a mode',
      '4: `modes` has "two"; expected',
      wrong(body, butFront('ddia: { first: 5, second: 6 }', 'modes: [two]')),
    ],
    [
      'an engine',
      '4: `engines` has "x"; expected one of replab, postgres',
      wrong(body, butFront('ddia: { first: 5, second: 6 }', 'engines: [x]')),
    ],
    [
      'a mark',
      '24: A block is marked weak or fix, or not at all; it says "week". Did you mean weak?',
      wrong(but('```replab weak', '```replab week')),
    ],
    ['two marks', '24: A block is marked weak or fix', wrong(but('```replab weak', '```replab weak fix'))],
    ['an empty block', '30: There is no command', wrong(but('heal', '# nothing'))],
    ['a pipe', '31: | means nothing here', wrong(but('heal', 'heal | cat'))],
    ['a quote', '34: A quote is not closed', wrong(but("  and true'", '  and true'))],
    ['a line that goes on', '31: Nothing follows the backslash', wrong(but('heal', 'heal \\'))],
    ['! alone', '25: A command is missing after !', wrong(but('! put x 1 --at n2', '!'))],
    ['replab alone', '31: A command is missing after replab', wrong(but('heal', 'replab'))],
    ['no up', '10: The first command of a lab is `up`', wrong(but('up --nodes 3', 'ls'))],
    ['no block', '1: There is no block of commands', wrong(['```text', 'up', '```'])],
    ['no command', '1: There is no command in this file', wrong(['# up'], [])],
    [
      'a question below bare commands',
      '1: There is no block of commands',
      wrong(['up', '', '## Predict', '', 'Is it?', '', '- [x] Yes', '- [ ] No'], []),
    ],
    [
      'a habit of the shell',
      '2: A lab is not a shell script. It stops at the first',
      wrong(['up', 'set -e'], []),
    ],
    ['a wait for a time', 'write `sleep 3s`', wrong(['up', 'wait 3s'], [])],
    ['a sleep without a duration', '2: `sleep` takes one duration', wrong(['up', 'sleep'], [])],
    ['a sleep with two', '2: `sleep` takes one duration', wrong(['up', 'sleep 1 2'], [])],
    ['a negated sleep', '2: `sleep` cannot fail', wrong(['up', '! sleep 1'], [])],
    ['the exit code of a sleep', '2: `sleep` cannot fail', wrong(['up', 'expect-exit 0 -- sleep 1'], [])],
    [
      'only a wait that cannot fail after the fix',
      'Nothing is expected after the fix',
      wrong([
        '```replab weak',
        'up',
        '```',
        '```replab fix',
        'heal',
        '```',
        '```replab',
        'wait writes 5s',
        '```',
      ]),
    ],
    [
      'no answers',
      '14: "Predict" has no list of answers',
      wrong(body.filter((line) => !/^- |^ {2}with/.test(line))),
    ],
    [
      'one answer',
      '18: A question has two to four answers; there are 1',
      wrong(body.filter((line) => line !== '- One. <!-- w.exit = 0 -->')),
    ],
    [
      'no question',
      '17: The question stands before its answers',
      wrong(body.filter((line) => line !== 'What?')),
    ],
    [
      'an answer that nothing decides',
      '18: An answer ends with what makes it the right one',
      wrong(but('- One. <!-- w.exit = 0 -->', '- One.')),
    ],
    [
      'an expression',
      '18: `w.exit =` is no expression',
      wrong(but('- One. <!-- w.exit = 0 -->', '- One. <!-- w.exit = -->')),
    ],
    [
      'a second list',
      '24: A question has one list',
      wrong(but('## Weak', 'Or:', '', '- A. <!-- true -->', '## Weak')),
    ],
    [
      'commands under a question',
      '16: Commands stand in a section of their own',
      wrong(but('What?', '```replab', 'heal', '```')),
    ],
    ['a placeholder', '40: `w.` is no expression', wrong(but('It was {{ w.at.text }}.', 'It was {{ w. }}.'))],
    [
      'no fix',
      '24: A block that begins with ` ```replab fix ` is missing.',
      wrong(but('```replab fix', '```replab')),
    ],
    [
      'nothing weak before it',
      '30: A block that begins with ` ```replab weak ` is missing',
      wrong(but('```replab weak', '```replab')),
    ],
    [
      'nothing expected after it',
      '30: Nothing is expected after the fix',
      wrong(body.filter((line) => !/expect|and true/.test(line)).toSpliced(-6, 2)),
    ],
  ] as const)('%s', ([, expected, said]) => {
    expect(said).toContain(expected);
  });
});

test('spaces after the dashes of the front matter change nothing', () => {
  const lines = [...front, ...body];
  const read = (source: readonly string[]): Lab => readLab('one', 'one.md', source.join('\n'));
  expect(read(lines.map((line) => (line === '---' ? '--- \t' : line))).front).toEqual(read(lines).front);
});
