import { expect, test } from 'vitest';
import { commandNames, commands } from '../../../src/app/main/commands.ts';
import { answerVocabulary, readAnswerLine } from '../../../src/app/labs/exercises/answer-lines.ts';
import { replicationModes } from '../../../src/replication/modes.ts';

const { acting, looking, settings } = answerVocabulary;

/** The commands that a student must never get. A new command is refused without an entry here. */
const refused = [
  'lab up attach down reset ls url watch report checkpoint sql sink token',
  'expect-exit chaos pbs sim engines doctor completion shell version',
].flatMap((names) => names.split(' '));

test('every command acts in an answer, only looks, or is refused', () => {
  const usable = new Set([...Object.keys(acting), ...Object.keys(looking)]);
  expect(commandNames).toEqual(expect.arrayContaining([...usable, ...refused]));
  expect(refused.filter((name) => usable.has(name))).toEqual([]);
  for (const name of commandNames.filter((one) => !usable.has(one)))
    expect(readAnswerLine(name), name).toMatchObject({ kind: 'refused' });
});

test('every option that an answer can have exists', async () => {
  const missing: string[] = [];
  for (const [name, listed] of [...Object.entries(acting), ...Object.entries(looking)]) {
    const { options } = await commands[name].load();
    const unknown = listed.split(' ').filter((option) => option !== '' && !Object.hasOwn(options, option));
    missing.push(...unknown.map((option) => `${name} --${option}`));
  }
  expect(missing).toEqual([]);
});

test('every setting that an answer can change is a setting of a running cluster', () => {
  const live = replicationModes.flatMap(({ options }) => options.filter((option) => option.live));
  expect(settings.filter((name) => !live.some((option) => option.name === name))).toEqual([]);
});
