import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { labNames, ownLabs, suiteNames } from '../../../src/app/commands/shared/lab-names.ts';
import { plain } from '../../../src/lib/style.ts';
import {
  openAsked,
  compareRefs,
  findLabOn,
  listLabEngines,
  openAll,
  openLab,
  wordFor,
} from '../../../src/app/labs/catalogue.ts';
import { courseLabs } from '../../../src/app/labs/course/syllabus.ts';
import { noteSkippedFiles, refuseMisnamedLabs } from '../../../src/app/labs/output/skipped.ts';
import { checkEach } from '../../../src/app/labs/parse/check-lines.ts';
import { coverageOf, readNotes } from '../../../src/app/labs/course/coverage.ts';
import { blocksOf, type Lab } from '../../../src/app/labs/lab.ts';
import { listCoverage, listLabs } from '../../../src/app/labs/course/list.ts';
import { fill, placeholdersIn } from '../../../src/app/labs/parse/placeholders.ts';
import { readProgress, saveProgress } from '../../../src/app/labs/course/progress.ts';
import { newLab, skeleton } from '../../../src/app/labs/skeleton.ts';
import { tempDir } from '../../support/until.ts';
import { replab } from '../../../src/app/main/replab.ts';
import { explainInvalidLine } from '../../../src/app/cli/check-line.ts';

function folder(names: readonly string[]): string {
  const dir = tempDir();
  for (const name of names) writeFileSync(join(dir, name), skeleton);
  return dir;
}

describe('the catalogue', () => {
  test('names what is a lab, and nothing else', () => {
    expect(labNames(folder(['notes.md', 'a.md', 'README.md', 'c.txt']))).toEqual(['a', 'notes']);
    expect(labNames(ownLabs())).not.toContain('notes');
    const course = folder(['a.md']);
    writeFileSync(join(course, 'notes.md'), '# Topics\n');
    expect(labNames(course)).toEqual(['a']);
  });

  test('a README is a script of a suite only if it has a block of replab', () => {
    const dir = folder(['a.md', 'README.md']);
    mkdirSync(join(dir, 'deep'));
    writeFileSync(join(dir, 'deep/README.md'), 'Try it:\n\n```sh\nreplab up\n```');
    expect(suiteNames(dir)).toEqual(['README', 'a']);
  });

  test('opens one by its name or its file, with a guess at what was meant', () => {
    const dir = folder(['stale-reads.md']);
    expect(openLab(dir, 'stale-reads')).toMatchObject({ name: 'stale-reads' });
    expect(openLab('/nowhere', join(dir, 'stale-reads.md'))).toMatchObject({ name: 'stale-reads' });
    expect(openLab(null, join(folder(['one.MD']), 'one.MD'))).toMatchObject({ name: 'one' });
    expect(() => openLab(dir, 'stale-read')).toThrow('no-such-lab');
    expect(() => openLab(dir, 'none.md')).toThrow('no-such-lab');
    expect(wordFor(openLab(dir, 'stale-reads'))).toBe(join(dir, 'stale-reads.md'));
    expect(wordFor(openLab(ownLabs(), 'leader-follower'))).toBe('leader-follower');
  });

  test('a faulty file does not stop the others; it is told with its mistake', () => {
    const dir = folder(['good.md']);
    writeFileSync(join(dir, 'empty.md'), '');
    mkdirSync(join(dir, 'folder.md'));
    symlinkSync('nowhere', join(dir, 'link.md'));
    execFileSync('mkfifo', [join(dir, 'pipe.md')]);
    const { labs, faulty } = openAll(dir);
    expect(labs.map(({ name }) => name)).toEqual(['good']);
    expect(faulty.map(({ name, error }) => [name, error.code, error.facts['line']])).toEqual([
      ['empty', 'bad-lab', 1],
      ['folder', 'bad-lab', 1],
      ['link', 'bad-lab', 1],
      ['pipe', 'bad-lab', 1],
    ]);
  });

  test('a script has any file name, and is not taken for the lab of the course with its stem', () => {
    const files = ['failover.sh', 'failover test.md', 'failover.replab', 'failover'];
    const dir = folder(files);
    const names = files.map((file) => openLab(null, join(dir, file)).name);
    expect(names.slice(0, 3)).toEqual(['failover.sh', 'failover_test.md', 'failover.replab']);
    expect(courseLabs).not.toContain(names[3]);
  });

  test('a folder stands for its .md and .replab files, and an empty one is an error', () => {
    const dir = folder(['b.replab', 'a.md', 'c.sh']);
    const { labs } = openAsked(null, [dir, 'failover']);
    expect(labs.map(({ name }) => name)).toEqual(['a', 'b.replab', 'failover']);
    expect(() => openAsked(null, [folder([])])).toThrow('No file in it ends in .md or .replab');
  });

  test('a folder has its scripts at every depth, but no hidden ones, packages, variants or documents', () => {
    const dir = tempDir();
    const running = ['a.md', 'engines/own.replab', 'x/a.md', 'x/engines/a.md', 'x/y/z.replab'];
    const others = ['._a.md', '.git/b.md', 'x/.#c.replab', 'x/node_modules/d/e.md', 'engines/a.md'];
    for (const file of [...running, ...others]) {
      mkdirSync(dirname(join(dir, file)), { recursive: true });
      writeFileSync(join(dir, file), 'up');
    }
    writeFileSync(join(dir, 'engines/a.md'), '---\nengines: [redis]\n---\nup');
    writeFileSync(join(dir, 'x/npx.md'), '```sh\nnpx -y replab up\n```');
    writeFileSync(join(dir, 'x/NOTES.md'), 'The fixtures come from production.');
    symlinkSync(dir, join(dir, 'x/loop'));
    const { labs, faulty } = openAsked(null, [dir]);
    expect(faulty.map(({ name }) => name)).toEqual(['x/npx']);
    expect(labs.map(({ name }) => name)).toEqual([
      'a',
      'engines/own.replab',
      'x/a',
      'x/engines/a',
      'x/y/z.replab',
    ]);
    expect(findLabOn(labs[0], 'redis').file).toBe(join(dir, 'engines/a.md'));
  });

  test.for([
    ['plaintext', 'get x', true],
    ['console', '$ heal && diff', true],
    ['console', '$ kill n1; heal', true],
    ['fish', 'get x | grep 2', true],
    ['sql', 'UPDATE a\nSET balance = 5\nset b = 1', false],
    ['replabb', 'kil n2', true],
    ['zsh', 'get x > out.txt', true],
    ['sql', 'sql "update t set a = 1"', true],
    ['sql', 'status text', false],
    ['python', 'log = []', false],
    ['go', 'log []Entry', false],
    ['http', 'GET /users/1 HTTP/1.1', false],
    ['redis', 'SET x 1\nGET x', false],
    ['text', '```\n1. Crash it:\n\n       kill n2\n```text', true],
    ['text', '```\n1. `kill n2`\n```text', true],
    ['text', '```\n1. failover\n```text', true],
    ['text', '```\n- `heal`\n```text', true],
    ['text', '```\n- failover\n- lag\n```text', false],
    ['text', '```\nWe then\nkill n2 and wait\n```text', false],
  ] as const)(
    'in a block of %s, %j is a command that would not run: %s',
    async ([language, text, isCommand]) => {
      const file = join(tempDir(), 'a.md');
      writeFileSync(file, `\`\`\`replab\nup\n\`\`\`\n\`\`\`${language}\n${text}\n\`\`\``);
      const lineFault = (words: readonly string[]) => explainInvalidLine(replab, words);
      const { faulty } = await checkEach(openAsked(null, [file]), lineFault);
      expect(faulty.map(({ error }) => error.message)).toEqual(
        isCommand ? [expect.stringContaining('only text')] : [],
      );
    },
  );

  test('the advice for typographic quotes keeps the plain ones inside them', async () => {
    const file = join(tempDir(), 'a.replab');
    writeFileSync(file, 'up\nexpect ‘last.value = "1"’');
    const lineFault = (words: readonly string[]) => explainInvalidLine(replab, words);
    const { faulty } = await checkEach(openAsked(null, [file]), lineFault);
    expect(faulty[0].error.message).toContain(`Did you mean expect 'last.value = "1"'?`);
  });

  test('each lab that a folder leaves out is named, and --dir takes no scripts', () => {
    const dir = folder(['a.md', 'a.md~', 'b.replab', 'c.sh']);
    writeFileSync(join(dir, 'readme.md'), 'These are the tests.');
    mkdirSync(join(dir, 'deep'));
    writeFileSync(join(dir, 'deep/d.md'), 'Start it:\n\n```sh\nreplab up\n```');
    const listLeftOut = (names: readonly string[]) =>
      noteSkippedFiles(dir, names).map((note) => /([^/]+) is left out/.exec(note)[1]);
    expect(listLeftOut(suiteNames(dir))).toEqual(['c.sh']);
    expect(listLeftOut(labNames(dir))).toEqual(['b.replab', 'c.sh', 'd.md']);
    expect(labNames(dir)).toEqual(['a']);
    refuseMisnamedLabs(dir);
    writeFileSync(join(dir, 'e.md.txt'), 'up');
    expect(() => refuseMisnamedLabs(dir)).toThrow('e.md.txt would be left out');
  });

  test('all mistakes of a file are reported at once, also those of its command lines', async () => {
    const file = join(folder([]), 'one.md');
    const lines = [
      '---',
      'titel: T',
      'minutes: few',
      '---',
      '```replab week',
      'up',
      'ls | cat',
      'kil n1',
      "expect 'x == 1'",
      '```',
    ];
    writeFileSync(
      file,
      [...lines, '## Predict', 'Is it?', '- A <!-- a = -->', '- B', '', '{{ b. }}'].join('\n'),
    );
    const lineFault = (words: readonly string[]) => explainInvalidLine(replab, words);
    const { faulty } = await checkEach(openAsked(null, [file]), lineFault);
    const { line, also } = faulty[0].error.facts;
    expect([line, ...also.match(/(?<=^line )\d+/gm).map(Number)]).toEqual([2, 3, 5, 7, 8, 9, 13, 14, 16]);
  });

  test('a list that has only a faulty file names its mistake', () => {
    const dir = folder([]);
    writeFileSync(join(dir, 'empty.md'), '');
    expect(
      listLabs({ dir, engines: [], tour: false, all: false }, dir, { columns: null, rows: null }).text(plain),
    ).toMatch(/^1 file cannot run as a lab:\n.*empty\.md:1 /);
  });

  test('a new lab needs a folder that exists', () => {
    expect(() => newLab('/nowhere', 'mine')).toThrow('There is no folder /nowhere.');
  });

  test('without a folder, a lab of the current one is found too, after those of replab', () => {
    const dir = folder(['mine.md', 'leader-follower.md']);
    const cwd = vi.spyOn(process, 'cwd').mockReturnValue(dir);
    onTestFinished(() => cwd.mockRestore());
    expect(openLab(null, 'mine').front.title).toBe('What it shows, as a headline');
    expect(wordFor(openLab(null, 'leader-follower'))).toBe('leader-follower');
    expect(() => openLab(null, 'none')).toThrow('no-such-lab');
    expect(() => openLab(ownLabs(), 'mine')).toThrow('no-such-lab');
  });

  test('1.9 comes before 1.10, a part after what it is a part of', () => {
    expect(['1.10', '2', '1.9', '1.9.1', '0.1'].toSorted(compareRefs)).toEqual([
      '0.1',
      '1.9',
      '1.9.1',
      '1.10',
      '2',
    ]);
  });

  test('labs of one line come as their `order` says, then by name', () => {
    const dir = folder(['c.md', 'd.md']);
    const later = skeleton.replace(/^minutes:/m, 'order: 2\nminutes:');
    for (const name of ['a.md', 'b.md']) writeFileSync(join(dir, name), later);
    expect(openAll(dir).labs.map(({ name }) => name)).toEqual(['c', 'd', 'a', 'b']);
  });
});

test('in the labs that come with replab, a comment explains each expectation', () => {
  const labs = openAll(ownLabs()).labs.flatMap((lab) => [
    lab,
    ...listLabEngines(lab).map((engine) => findLabOn(lab, engine)!),
  ]);
  const bare = labs.flatMap(({ file, ...lab }) =>
    blocksOf(lab)
      .flatMap(({ commands }) => commands)
      .flatMap(({ words, comment, line }) =>
        words[0] === 'expect' && comment === null ? [`${file}:${line}`] : [],
      ),
  );
  expect(bare).toEqual([]);
});

describe('coverage', () => {
  const notes = ['1', '1.1', '1.1.1', '1.1.2', '1.2'].map((ref) => ({ ref, text: ref }));
  const naming = (...refs: readonly string[]): Lab =>
    ({ name: 'a', front: { notes: refs } }) as unknown as Lab;
  const covered = (...refs: readonly string[]): readonly string[] =>
    coverageOf(notes, [naming(...refs)]).flatMap((row) => (row.covered ? [row.ref] : []));

  test('a line is shown by a lab that names it, or what it is a part of', () => {
    expect(covered('1.1')).toEqual(['1.1', '1.1.1', '1.1.2']);
    expect(covered('1.1.1')).toEqual(['1.1.1']);
  });

  test('or when all its parts are', () => {
    expect(covered('1.1.1', '1.1.2')).toEqual(['1.1', '1.1.1', '1.1.2']);
    expect(covered('1.1', '1.2')).toEqual(['1', '1.1', '1.1.1', '1.1.2', '1.2']);
  });

  test('the labs that come with replab name only topics that the chapter has', () => {
    const refs = readNotes(ownLabs()).map(({ ref }) => ref);
    const named = openAll(ownLabs()).labs.flatMap(({ front }) => front.notes);
    expect(named.filter((ref) => !refs.includes(ref))).toEqual([]);
  });

  test('the labs that come with replab show every topic of the chapter', () => {
    const rows = coverageOf(readNotes(ownLabs()), openAll(ownLabs()).labs);
    expect(rows.filter((row) => !row.covered)).toEqual([]);
  });

  test('notes.md has every topic, each once, in order', () => {
    const refs = readNotes(ownLabs()).map(({ ref }) => ref);
    expect(refs).toHaveLength(70);
    expect(refs).toEqual([...new Set(refs)].toSorted(compareRefs));
    expect(refs).toEqual(expect.arrayContaining(['0.1', '1.8.1.3', '1.10.3', '2.4.3', '3.7.1']));
  });
});

describe('placeholders', () => {
  test('are filled where they stand; lists are joined, what is not known is ?', async () => {
    const values: Readonly<Record<string, unknown>> = {
      a: 'x',
      'b.c': [1, 2],
      d: null,
      e: 1.23456,
      f: [],
      g: true,
      h: 269_051_770_773_799,
    };
    const filled = await fill('{{ a }}, {{b.c}} {{ d }} {{ e }} {{ f }} {{ g }} {{ h }}.', (name) =>
      Promise.resolve(values[name]),
    );
    expect(filled).toBe('x, 1, 2 ? 1.235 none true 269051770773799.');
  });

  test('may go over a line', () => {
    expect(placeholdersIn('a {{ b\n  + c }} d')).toMatchObject([{ expression: 'b + c', offset: 2 }]);
  });
});

describe('progress', () => {
  test('is kept by lab; what cannot be read is nothing', () => {
    const root = join(tempDir(), 'replab');
    expect(readProgress(root)).toEqual({});
    saveProgress(root, { name: 'a' }, { chapter: 1, answers: [true] });
    saveProgress(root, { name: 'b' }, { chapter: 0, answers: [] });
    expect(readProgress(root)).toEqual({
      a: { chapter: 1, answers: [true] },
      b: { chapter: 0, answers: [] },
    });
    const damaged = [
      { chapter: -1 },
      { chapter: 0.5 },
      { done: 'no' },
      { choice: 'a' },
      { answers: [7] },
    ].map((part) => JSON.stringify({ a: { chapter: 0, answers: [], ...part } }));
    for (const text of ['{', 'null', '{ "a": 5, "b": null }', ...damaged]) {
      writeFileSync(join(root, '.lab-progress.json'), text);
      expect(readProgress(root)).toEqual({});
    }
  });

  test('opens without a version, and stays untouched if a newer release has written it', () => {
    const root = tempDir();
    const [file, a] = [join(root, '.lab-progress.json'), { chapter: 1, answers: [true] }];
    writeFileSync(file, JSON.stringify({ a }));
    expect(readProgress(root)).toEqual({ a });
    const newer = JSON.stringify({ $schema: 'replab.lab-progress/2', a });
    writeFileSync(file, newer);
    saveProgress(root, { name: 'b' }, a);
    expect([readProgress(root), readFileSync(file, 'utf8')]).toEqual([{}, newer]);
  });

  test('where nothing can be written, it is forgotten', () => {
    const root = join(tempDir(), 'replab');
    mkdirSync(join(root, '.lab-progress.json'), { recursive: true });
    saveProgress(root, { name: 'a' }, { chapter: 1, answers: [] });
    expect(readProgress(root)).toEqual({});
  });
});

test('the coverage fits the terminal, and cuts no topic short', () => {
  const text = listCoverage(ownLabs(), 80).text(plain);
  expect(text.split('\n').filter((line) => line.length > 80)).toEqual([]);
  expect(text).toMatch(/^0\.2 +The system .*\n +availability\.\n +labs: why-availability/m);
});
