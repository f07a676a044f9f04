import { describe, expect, test } from 'vitest';
import { commandHelp, formatHelp, generalHelp } from '../../../src/app/cli/help.ts';
import { helpContents } from '../../../src/app/main/help-contents.ts';
import { replab } from '../../../src/app/main/replab.ts';
import type { HelpLayout } from '../../../src/app/cli/application.ts';
import { readable } from '../../../src/app/cli/readable.ts';
import { commandNames, commands } from '../../../src/app/main/commands.ts';
import { plain } from '../../../src/lib/style.ts';
import { readTopics } from '../../../src/app/cli/topics.ts';
import { exitCodes } from '../../../src/cluster/control/errors/exit-codes.ts';
import { textWidth } from '../../../src/lib/fold.ts';
import { sourcesIn } from '../../house/sources.ts';
import { groupModeOptions } from '../../../src/app/cli/mode-help.ts';
import { courseChallenges } from '../../../src/verify/challenges/course.ts';

const page: HelpLayout = { style: plain, width: 96, called: 'replab' };

describe('help', () => {
  test('names every command with its summary, and every exit code', async () => {
    const text = await generalHelp(replab, page);
    for (const name of commandNames) expect(text).toMatch(new RegExp(`^  ${name} `, 'm'));
    for (const code of Object.values(exitCodes)) expect(text).toMatch(new RegExp(`^  ${code} +[a-z]`, 'm'));
  });

  test('--help fits 40 lines, and names only commands that exist', async () => {
    const text = await formatHelp(replab, null, false, { ...page, width: 80 });
    expect(text.split('\n').length).toBeLessThanOrEqual(40);
    const named = Object.values(helpContents.overview).flatMap((rows) =>
      rows.flatMap(([label]) => label.split(', ')),
    );
    for (const line of named) expect([...commandNames, 'help', 'COMMAND']).toContain(line.split(' ')[0]);
  });

  test.for(commandNames)(
    '%s --help fits 40 lines, has its examples first, and points to the rest',
    async (name) => {
      const text = await formatHelp(replab, name, false, { ...page, width: 80 });
      expect(text.split('\n').length).toBeLessThanOrEqual(40);
      expect(/^(Examples|Arguments|Options|Main options)$/m.exec(text)?.[1]).toBe('Examples');
      expect(text).toContain(`\`replab help ${name}\``);
    },
  );

  test.for(commandNames)('%s: everything it takes, with examples', async (name) => {
    const command = await commands[name].load();
    const text = commandHelp(command, page);
    for (const { placeholder, summary } of Object.values(command.args)) {
      expect(text).toContain(`  ${placeholder}`);
      expect(words(text)).toContain(words(summary));
    }
    for (const [option, { short, summary }] of Object.entries(command.options)) {
      expect(text).toContain(`  ${short === undefined ? '' : `-${short}, `}--${option}`);
      // A group describes the option as its own mode has it.
      const groups = groupModeOptions(command.takesModeOptions);
      const grouped = groups.flatMap(({ options }) => options).filter((one) => one.name === option);
      for (const one of grouped.length > 0 ? grouped : [{ summary }])
        expect(words(text)).toContain(words(one.summary));
    }
    for (const { run } of command.examples) expect(text).toContain(`  ${run}\n`);
    expect(text).toContain('--timeout DURATION');
  });

  test.for(commandNames)('%s: no line is wider than the terminal, or than one can read', async (name) => {
    const command = await commands[name].load();
    // A command line stays on one line.
    const typed = command.examples.map(({ run }) => `  ${run}`);
    for (const columns of [80, 200]) {
      const lines = commandHelp(command, { ...page, width: textWidth(columns) })
        .split('\n')
        .slice(1);
      const wide = lines.filter((line) => line.length > Math.min(columns, 96));
      expect(wide.filter((line) => !typed.includes(line))).toEqual([]);
    }
  });

  test('a topic is a page that fits the terminal, without marks of Markdown, and has no command’s name', async () => {
    const topics = readTopics();
    expect(topics.length).toBeGreaterThan(3);
    const general = await generalHelp(replab, page);
    for (const topic of topics) {
      expect(commandNames).not.toContain(topic.name);
      const group = general
        .split('\n\n')
        .find((block) => block.startsWith(`Topics: ${topic.group.toLowerCase()}\n`));
      expect(group).toContain(`\n  ${topic.name} `);
      // A title is a phrase of its own: with the topic before it, it would read "Log-kinds: …".
      expect(topic.text).toMatch(/^# [^:\n]+\n/);
      const text = readable(topic.text, 80, false);
      expect(text.split('\n').filter((line) => line.length > 80)).toEqual([]);
      // Four backquotes enclose a Markdown file to copy, so it must keep every mark.
      const [, file = ''] = topic.text.split('````\n');
      expect(text).toContain(file);
      const own = text.replace(file, '');
      // Commands can be copied: none goes on in the next line.
      expect(own).not.toMatch(/`replab [^`\n]*\n/);
      expect(own.split('\n').filter((line) => /^#+ [A-Z]|^```|\]\(|\*\*|^\||^<!--/.test(line))).toEqual([]);
    }
  });

  test('a sample of output wraps within its second column', () => {
    const sample = '```text\nwritten twice    charges has 2 rows; the clean run left 1\n```';
    expect(readable(sample, 46, false).split('\n')).toEqual([
      '  written twice    charges has 2 rows;',
      '                     the clean run left 1',
    ]);
  });

  test('marks what only some modes have, and groups the options of up', async () => {
    const wide = { ...page, width: 300 };
    expect(await generalHelp(replab, wide)).toMatch(/^ {2}edit .*\(multi-leader\)$/m);
    expect(commandHelp(await commands.put.load(), wide)).toMatch(/--show-epoch .*\(single-leader\)$/m);
    const load = commandHelp(await commands.load.load(), wide);
    expect(load).toContain('(counter: only single-leader or multi-leader; append: only single-leader)');
    expect(load).toMatch(/--read .*leader-for: only single-leader\)$/m);
    expect(load).toMatch(
      /--guarantee .*: read-your-writes, monotonic-reads, .*\(single-leader, leaderless; all but the first two: only single-leader\)$/m,
    );
    const sections = commandHelp(await commands.up.load(), wide).split('\n\n');
    const titlesOf = (option: string) =>
      sections.filter((one) => one.includes(`\n  ${option} `)).map((one) => one.split('\n')[0]);
    expect(['--nodes', '--w', '--pre-vote'].flatMap(titlesOf)).toEqual([
      'Options',
      'Options of --mode leaderless',
      'Options of --engine etcd',
    ]);
  });

  test('every page of docs/ is a topic, or that of a challenge', () => {
    const pages = [
      ...readTopics().map(({ name }) => `docs/${name}.md`),
      ...courseChallenges.map(({ name }) => `docs/challenges/${name}.md`),
    ];
    expect(pages.toSorted()).toEqual([...sourcesIn('docs', /(?<!README)\.md$/).keys()]);
  });

  test('its commands begin as they are typed where it is read', async () => {
    const text = commandHelp(await commands.expect.load(), { ...page, called: 'npx replab' });
    expect(text.startsWith('npx replab expect EXPRESSION')).toBe(true);
    expect(text).toContain('  npx replab get x --json | npx replab expect --from -');
    expect(text).not.toMatch(/(?<!npx )replab (expect|get|status)/);
  });
});

/** Without line breaks and indents. */
function words(text: string): string {
  return text.replaceAll(/\s+/g, ' ');
}
