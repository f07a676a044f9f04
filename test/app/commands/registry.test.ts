import { globSync, readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { helpContents } from '../../../src/app/main/help-contents.ts';
import { commandNames, commands } from '../../../src/app/main/commands.ts';
import { timeoutOf } from '../../../src/app/cli/global-values.ts';
import { longestTimerMs } from '../../../src/lib/duration.ts';
import { changing, changingApart, others, writing } from './changing.ts';

describe.for(commandNames)('%s', (name) => {
  test('is the command its row says, in a group there is', async () => {
    expect((await commands[name].load()).name).toBe(name);
    expect(Object.keys(helpContents.groups)).toContain(commands[name].group);
  });

  test('says in one line what it does, and shows it', async () => {
    const { summary, examples } = await commands[name].load();
    expect(summary).toMatch(/^[a-z][^\n]{10,140}[^.]$/);
    expect(examples.length).toBeGreaterThan(0);
    for (const { run } of examples) expect(run).toMatch(new RegExp(`(^|\\| )replab ${name}\\b`));
  });

  test('takes arguments that can be told apart: needed ones first, several last', async () => {
    const { args, options } = await commands[name].load();
    const all = Object.values(args);
    const firstOptional = all.findIndex(({ required }) => !required);
    expect(all.slice(firstOptional < 0 ? all.length : firstOptional).every(({ required }) => !required)).toBe(
      true,
    );
    expect(all.slice(0, -1).some(({ several }) => several)).toBe(false);
    for (const option of Object.keys(options)) {
      expect(option).toMatch(/^[a-z][a-z-]*$/);
      // The global limit would end them before they can tell what their program went through.
      if (['run', 'drill', 'sweep'].includes(name) && option === 'timeout') continue;
      expect(['cluster', 'json', 'timeout', 'quiet', 'help']).not.toContain(option);
    }
  });

  test('what it waits for, however long, is a time that timers and messages take', async () => {
    const waits = Object.values((await commands[name].load()).options).filter(
      ({ placeholder, parse }) => placeholder === 'DURATION' && typeof parse(undefined) === 'number',
    );
    const times = waits.flatMap(({ parse }) => ['1.0001s', '0.5ms', '576h'].map((text) => parse(text)));
    for (const { parse, summary } of waits) {
      if (summary.startsWith('the longest time')) times.push(parse('99999h'));
      else expect(() => parse('99999h')).toThrow('at most 576h');
    }
    for (const ms of [...times, timeoutOf(name, '1.0001s'), timeoutOf(name, '99999h')]) {
      expect(ms).toSatisfy(Number.isSafeInteger);
      expect(ms).toBeLessThan(longestTimerMs);
    }
  });

  test('its options have a value when they are left out', async () => {
    const { options } = await commands[name].load();
    for (const { parse } of Object.values(options)) expect(parse(undefined)).not.toBeUndefined();
  });
});

test('what changes something says how to find out whether it was done', async () => {
  const named = new Set<string>([
    ...writing,
    ...changingApart,
    ...changing.map(([line]) => line.split(' ')[0]),
  ]);
  for (const name of [...named, ...others]) {
    const { effectCheck } = await commands[name].load();
    // A token is no cluster's, and yet what it is may have changed.
    expect({ name, has: effectCheck !== undefined }).toEqual({
      name,
      has: named.has(name) || name === 'token',
    });
  }
});

/** The requests to the supervisor that change nothing. */
const reading: readonly string[] = ['hello', 'snapshot', 'watch', 'events'];

test('any other command has an `effectCheck` if its file writes keys or asks the supervisor for a change', async () => {
  for (const name of commandNames.filter((one) => !others.includes(one))) {
    const [path] = globSync(`src/app/{commands/*,*/commands}/${name}.ts`);
    const calls = readFileSync(path!, 'utf8').matchAll(/\.request\(\s*'([\w-]+)'|\bwriteKeys\(/g);
    if ([...calls].every(([, method = '']) => reading.includes(method))) continue;
    expect(await commands[name].load(), name).toHaveProperty('effectCheck');
  }
});
