import { execFileSync } from 'node:child_process';
import { describe, expect, test } from 'vitest';
import { labNames, ownLabs } from '../../src/app/commands/shared/lab-names.ts';
import { splitWords } from '../../src/lib/shell-words.ts';
import { root } from '../support/root.ts';
import { brokenLinks, listFencedBlocks, listLinkedFiles } from './markdown.ts';
import { findSample, listSamples } from './samples.ts';
import { read, sourcesIn } from './sources.ts';
import { missingLines } from './transcripts.ts';
import { replab } from '../../src/app/main/replab.ts';
import { explainInvalidLine } from '../../src/app/cli/check-line.ts';

const files = execFileSync('git', ['ls-files', '-z', '*.md'], { cwd: root, encoding: 'utf8' })
  .split('\0')
  .filter(Boolean);

test('the README has the number of the labs', () => {
  const [, stated] = /\[(\d+)\sshort\slabs\]/.exec(read('README.md')) ?? [];
  const { length } = labNames(ownLabs());
  expect(Number(stated), `Write "[${length} short labs]" in README.md`).toBe(length);
});

/** A block of a page in one line: `docs/ci.md: replab up`. */
function nameBlock({ page, text }: { readonly page: string; readonly text: string }): string {
  return `${page}: ${text.split('\n', 1)[0]}`;
}

describe('the blocks of the manual', () => {
  const pages = files.filter((path) => /^(README\.md|docs\/)/.test(path));
  const blocks = pages.flatMap((page) => listFencedBlocks(page).map((block) => ({ page, ...block })));
  const samples = pages.flatMap((page) => listSamples(page).map((text) => ({ page, text })));

  test('name their language, so that no sample of output escapes its test', () => {
    const known =
      'bash sh text console plain markdown yaml json ini diff js ts python go java php ruby'.split(' ');
    const unnamed = blocks.filter(({ language }) => !known.includes(language)).map(nameBlock);
    expect(unnamed, `Give each block one of these languages: ${known.join(', ')}`).toEqual([]);
  });

  test('that remove a cluster, and those that start it, give it a name of its own', () => {
    const unsafe: string[] = [];
    for (const page of files) {
      let starting = '';
      for (const { language, text } of listFencedBlocks(page)) {
        if (language !== 'sh' && language !== 'bash') continue;
        if (/replab up\b/.test(text)) starting = text;
        if (!/replab down\b(?!.* -c )/.test(text)) continue;
        const isNamed = [starting, text].every((one) => one.startsWith('export REPLAB_CLUSTER=example\n'));
        if (!isNamed || !text.endsWith('unset REPLAB_CLUSTER\n')) unsafe.push(nameBlock({ page, text }));
      }
    }
    expect(
      unsafe,
      'Begin this block and the one with `replab up` with `export REPLAB_CLUSTER=example`, and end this one with `unset REPLAB_CLUSTER`',
    ).toEqual([]);
  });

  test('each sample of output is named by a test', () => {
    const calls = [...sourcesIn('test', /\.test\.ts$/).values()].flatMap((text) => [
      ...text.replaceAll(/^ *\/\/.*/gm, '').matchAll(/\b(?:expect|find)Sample\(\s*'([^']+)',\s*'([^']+)'/g),
    ]);
    const tested = new Set(calls.map(([, page, marker]) => findSample(page!, marker!)));
    expect(tested.size, 'Adapt the pattern above to the calls of `expectSample`').toBeGreaterThan(10);
    const untested = samples.filter(({ text }) => !tested.has(text)).map(nameBlock);
    expect(
      untested,
      'Check each sample against a real run with `expectSample` of test/house/samples.ts',
    ).toEqual([]);
  });

  test('no line of a sample begins with an ellipsis in place of its verdict', () => {
    const shortened = samples.filter(({ text }) => /^ *… *\S/m.test(text)).map(nameBlock);
    expect(shortened, 'Write out the beginning of each line that begins with `…`').toEqual([]);
  });

  test('have only command lines that replab accepts', async () => {
    const lineFault = (words: readonly string[]) => explainInvalidLine(replab, words);
    const commands = blocks
      .filter(({ language }) => language === 'bash' || language === 'console')
      .flatMap(({ text }) => text.replaceAll('\\\n', '').match(/(?<=^(?:\$ )?replab ).+/gm) ?? []);
    const refused: string[] = [];
    for (const command of commands) {
      const split = splitWords(command);
      const fault = split.type === 'words' ? await lineFault(split.words.map(({ text }) => text)) : null;
      if (fault !== null) refused.push(`${command}: ${fault}`);
    }
    expect(commands.length, 'Adapt the pattern above to the command lines of the manual').toBeGreaterThan(50);
    expect(refused, 'Correct these command lines in README.md or docs/').toEqual([]);
  });
});

test('the check of transcripts finds a line that has changed or moved', () => {
  expect(missingLines('a … (c)\n…\nd\nb\ne', 'b\n a b (c)\nx\nd\nee')).toEqual(['b', 'e']);
});

describe('Markdown files', () => {
  test('have no relative link that leads nowhere, or out of the package', () => {
    expect(files.length, 'Run this test in a git clone').toBeGreaterThan(100);
    const broken = files.flatMap((path) => brokenLinks(path, read(path)).map((to) => `${path}: ${to}`));
    expect(
      broken,
      'Link to a file and a heading that exist; a page of the package may link only into the package',
    ).toEqual([]);
  });

  test('link each page of the manual from a page other than the index', () => {
    const index = 'docs/README.md';
    const pages = files.filter((path) => /^docs\/(?!site\/)/.test(path) && path !== index);
    const linked = new Set(['README.md', ...pages].flatMap(listLinkedFiles));
    expect(pages, 'Name another page of a subfolder of docs/ here').toContain('docs/challenges/one-node.md');
    const orphans = pages.filter((page) => !linked.has(page));
    expect(orphans, 'Link each page from another page where a reader needs it').toEqual([]);
  });

  test('the check of links finds a missing file, picture or heading, and ignores code and other sites', () => {
    const text = [
      '[a](terms.md) [b](terms.md#failover) [c](https://example.org/none) `[d](none.md)`',
      '[e](none.md) ![f](none.svg) [g](terms.md#none)',
    ].join('\n');
    expect(brokenLinks('docs/page.md', text)).toEqual(['none.md', 'none.svg', 'terms.md#none']);
  });

  test('the check of links lets only a file outside the package link to another such file', () => {
    const text = '[a](../test/README.md) [b](../labs) [c](../LICENSE)';
    expect(brokenLinks('docs/page.md', text)).toEqual(['../test/README.md']);
    expect(brokenLinks('src/page.md', text)).toEqual([]);
  });
});
