import { describe, expect, test } from 'vitest';
import { parseWords } from '../../../src/app/cli/parse.ts';
import { globalsOfCommand } from '../../../src/app/cli/global-options.ts';
import { commandNames, commands } from '../../../src/app/main/commands.ts';
import { ReplabError } from '../../../src/cluster/control/errors/errors.ts';

async function parse(name: string, ...words: readonly string[]) {
  return parseWords(await commands[name].load(), words);
}

async function mistake(name: string, ...words: readonly string[]): Promise<string> {
  try {
    await parse(name, ...words);
  } catch (error) {
    if (error instanceof ReplabError && error.code === 'usage') {
      expect(error.facts['command']).toBe(name);
      return String(error.facts['message']);
    }
    throw error;
  }
  throw new Error('it was understood');
}

describe('arguments and options', () => {
  test('in any order, with what was left out', async () => {
    const { input, globals } = await parse('put', '-c', 't1', 'x', '--at', 'n2', '1', '--json');
    expect(input).toMatchObject({ args: { key: 'x', value: '1' }, options: { file: null, at: 'n2' } });
    expect(globals).toEqual({ cluster: 't1', json: '' });
  });

  test('several words for one argument', async () => {
    expect((await parse('del', 'x', 'y', 'z')).input.args).toEqual({ keys: ['x', 'y', 'z'] });
    expect((await parse('wait', 'caught-up')).input.args).toEqual({ condition: 'caught-up', nodes: [] });
  });

  test('what begins with a dash, after --', async () => {
    expect((await parse('put', '--', '-k', '--json')).input.args).toEqual({ key: '-k', value: '--json' });
    expect((await parse('incr', '--', 'x', '-5')).input.args).toEqual({ key: 'x', by: '-5' });
  });

  test('a dash alone, an empty word and spaces are words', async () => {
    expect((await parse('put', 'x', '-')).input.args).toEqual({ key: 'x', value: '-' });
    expect((await parse('put', 'a b', '')).input.args).toEqual({ key: 'a b', value: '' });
  });

  test('an empty word is a variable that is not set: of every command it is refused, but in texts', async () => {
    const taken: string[] = [];
    for (const name of commandNames) {
      const command = await commands[name].load();
      const lines = [
        ...Object.entries(command.args).map(([arg, row]) => ({ args: { [arg]: row }, words: [''] })),
        ...[...Object.entries(command.options), ...globalsOfCommand(command)]
          .filter(([, { placeholder }]) => placeholder !== null)
          .map(([option]) => ({ args: {}, words: [`--${option}`, ''] })),
      ];
      for (const { args, words } of lines) {
        try {
          parseWords({ ...command, args }, words);
          taken.push(`${name} ${Object.keys(args).join('')}${words.join('')}`);
        } catch (error) {
          expect((error as ReplabError<'usage'>).facts['message']).toMatch(/ is empty\. Perhaps a variable/);
        }
      }
    }
    expect(taken).toEqual([
      'run command',
      'drill command',
      'sweep command',
      'put value',
      'cas words',
      'edit words',
      'expect-exit words',
    ]);
  });

  test('what belongs to another command line stays as it is', async () => {
    const words = async (...line: readonly string[]) =>
      (await parse('expect-exit', ...line)).input.args['words'];
    expect(await words('8', 'put', 'x', '1', '--at', 'n2')).toEqual(['put', 'x', '1', '--at', 'n2']);
    expect(await words('8', '--', 'put', '--', '-k', '1')).toEqual(['--', 'put', '--', '-k', '1']);
    const { globals } = await parse('expect-exit', '--json', '8', 'put', 'x', '1', '--timeout', '1s');
    expect(globals).toEqual({ json: '' });
  });

  test('flags, durations and numbers arrive as what they are', async () => {
    expect((await parse('expect', 'true', '--within', '1.5s')).input.options).toMatchObject({ within: 1500 });
    expect((await parse('promote', 'n2', '--force')).input.options).toEqual({ shard: null, force: true });
    expect((await parse('events', '--after', '7')).input.options).toMatchObject({ after: 7, follow: false });
    expect((await parse('log', '--after', '2@n1/30')).input.options).toMatchObject({
      after: { at: { index: 30 } },
      limit: null,
    });
  });

  test('up takes the options of every mode', async () => {
    const { input } = await parse('up', '--nodes', '5', '--sync', 'majority', '--on-sync-lost', 'degrade');
    expect(input.options).toMatchObject({
      nodes: 5,
      mode: null,
      sync: 'majority',
      'on-sync-lost': 'degrade',
      ack: null,
      foreground: false,
    });
  });
});

describe('mistakes', () => {
  test.for([
    [['put'], /^KEY is missing\.$/],
    [['get', 'x', 'y'], /get takes only KEY; you gave: x, y/],
    [['status', '--jsn'], /There is no option --jsn\. Did you mean --json\?$/],
    [['up', '--nodes'], /--nodes needs a value: N/],
    [['up', '--nodes', 'three'], /^--nodes is "three"; expected a whole number from 1 to 64\.$/],
    [['up', '--nodes', '0'], /expected a whole number from 1 to 64/],
    [['up', '--mode', 'solo'], /^--mode is "solo"; expected one of single-leader, multi-leader, leaderless/],
    [['expect', 'true', '--within', '5'], /^--within is "5"; expected a duration such as/],
    [['wait', 'forever'], /^CONDITION is "forever"; expected one of caught-up, leader/],
    [['log', '--after', 'x'], /expected an index such as 12, or a position/],
    [['incr', 'x', 'much'], /^BY is "much"; expected a whole number with at most 64 bits/],
    [['events', '--after=-1'], /expected a whole number, 0 or more/],
  ] as const)('%j', async ([[name, ...words], message]) => {
    expect(await mistake(name, ...words)).toMatch(message);
  });
});

test.for([
  ['isolate n1 --for 10', 'Did you mean 10s?'],
  ['up --consensus', 'Did you mean --preset consensus?'],
  ['set --failover quorum', 'Did you mean failover=quorum?'],
  ['failover n2', 'Did you mean --to n2?'],
  ['failover quorum', 'Did you mean set failover=quorum?'],
  ['lost l1', 'Did you mean check l1?'],
  ['up demo', 'Did you mean -c demo?'],
  ['status demo', 'Did you mean -c demo?'],
  ['status n1', 'you gave: n1.'],
  ['up leaderless', 'Did you mean --mode leaderless?'],
  ['up 5', 'Did you mean --nodes 5?'],
  ['get x n3', 'Did you mean --read n3?'],
  ['get x --from n3', 'Did you mean --read?'],
  ['put x 1 --read n3', 'Did you mean --at?'],
  ['put x 1 --on n3', 'Did you mean --at?'],
  ['lab leader-follower', 'Did you mean run leader-follower?'],
  ['lab report', 'Did you mean run NAME --report FILE?'],
  ['skew n2 5s', 'Did you mean --offset 5s?'],
  ['trap loose-reply', 'Did you mean lose-reply?'],
  ['trap hang 3', 'Did you mean --nth 3?'],
  ['trap hang orders', 'Did you mean --match orders?'],
  ['cut n1 n2', 'Did you mean n1:n2?'],
  ['partition n1 n2,n3', 'Did you mean n1/n2,n3?'],
  ['events -f', 'Did you mean --follow?'],
  ['put greeting hello world', "Did you mean 'hello world'?"],
] as const)('%s: %s', async ([line, says]) => {
  const [name, ...words] = line.split(' ') as [string, ...string[]];
  expect(await mistake(name, ...words)).toContain(says);
});
