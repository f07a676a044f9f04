import { describe, expect, test } from 'vitest';
import type { Host } from '../../../src/app/cli/host.ts';
import { commandNames, commands } from '../../../src/app/main/commands.ts';
import { runReplab } from '../../../src/app/main/replab.ts';

/** A command line as it would run alone, with what it said. */
async function say(...argv: readonly string[]) {
  const said = { out: '', err: '' };
  const host: Host = {
    out: (text) => void (said.out += text),
    err: (text) => void (said.err += text),
    colour: false,
    interrupts: { onFirst: () => {} },
    stdin: () => Promise.reject(new Error('nobody types')),
    progress: () => ({ say: () => {}, announce: () => {}, end: () => {} }),
    onScreenOpen: null,
    shell: null,
    inherited: {},
  };
  return { exit: await runReplab(argv, host), ...said };
}

describe.for(commandNames)('%s', (name) => {
  const wrong = async (...words: readonly string[]): Promise<string> => {
    const people = await say(name, ...words);
    expect(people).toMatchObject({ exit: 3, out: '' });
    expect(people.err).toMatch(/^replab: [A-Za-z"-].*[.?)]\n( {2}why: The usage .*\n)?( {2}fix: See .*\n)?$/);
    expect(people.err).not.toMatch(/\n\s+at |undefined|\[object/);
    const script = await say(name, '--json', ...words);
    expect(script).toMatchObject({ exit: 3, err: '' });
    const [document, ...more] = script.out.trimEnd().split('\n');
    expect(more).toEqual([]);
    expect(JSON.parse(document!)).toMatchObject({ schema: 'replab.error/1', exit: 3, outcome: 'usage' });
    expect(document).toContain(`The usage is \`replab ${name}`);
    return people.err;
  };

  test('an option there is not', async () => {
    expect(await wrong('--nonsense')).toContain('There is no option --nonsense.');
    expect(await wrong('--nonsense')).toContain(`See \`replab ${name} --help\`.`);
    expect(await wrong('--timeot', '5s')).toMatch(/Did you mean --timeout\?\n$/);
  });

  test('a global option that makes no sense', async () => {
    const args = Object.values((await commands[name].load()).args).filter(({ verbatim }) => !verbatim);
    const words = name === 'node' ? ['add'] : args.map(({ placeholder }) => sensible[placeholder] ?? 'n1');
    for (const [option, value] of [
      ['--timeout', 'soon'],
      ['--timeout', '0s'],
      ['--save', 'no-name'],
    ] as const) {
      const all =
        name === 'expect-exit'
          ? ['8', 'status']
          : ['run', 'drill', 'sweep'].includes(name)
            ? ['true']
            : words;
      const { exit, err } = await say(name, option, value, ...all);
      expect(exit).toBe(3);
      expect(err).toContain(`${option} is "${value}"; expected `);
    }
    expect(await wrong('--timeout')).toContain('--timeout needs a value: DURATION.');
  });

  test('what is missing, and what is too much', async () => {
    const args = Object.values((await commands[name].load()).args);
    const [first] = args;
    if (first?.required === true)
      expect(await wrong()).toMatch(new RegExp(`^replab: ${first.placeholder} is missing[.:]`));
    if (args.some(({ several }) => several)) return;
    const words = [...args.map(({ placeholder }) => sensible[placeholder] ?? 'n1'), 'more'];
    expect(await wrong(...words)).toContain('more.');
  });

  test('help says all there is, without a stack', async () => {
    const { exit, out, err } = await say(name, '--help');
    expect({ exit, err }).toEqual({ exit: 0, err: '' });
    expect(out).toMatch(new RegExp(`^replab ${name}\\b`));
    for (const line of out.split('\n')) expect(line.length).toBeLessThanOrEqual(110);
  });
});

/** Words that an argument of that name may be. */
const sensible: Readonly<Record<string, string>> = {
  ACTION: 'list',
  'show|clear|export|import': 'show',
  VERB: 'add',
  CONDITION: 'leader',
  EFFECT: 'hang',
  SHELL: 'bash',
  CODE: 'no-leader',
  MODE: 'single-leader',
  EXPRESSION: 'true',
  'FROM:TO': 'n1:n2',
  GROUPS: 'n1/n2',
  BY: '1',
  WHAT: 'register',
};

test('options alone are no command', async () => {
  expect(await say('-c', 't1')).toMatchObject({
    exit: 3,
    err: expect.stringContaining('The name of the command is missing'),
  });
  expect((await say()).exit).toBe(0);
});

test('a missing argument gets its choices or the usage, but not both', async () => {
  expect((await say('wait')).err).toMatch(/^replab: [A-Z]+ is missing: .*caught-up.*\n$/);
  expect((await say('put')).err).toContain('The usage is');
});
