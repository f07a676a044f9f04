import { expect, test } from 'vitest';
import { readCommand } from '../../../../src/app/labs/parse/command-forms.ts';
import { lineRefusal } from '../../../../src/app/labs/parse/line-refusal.ts';
import { commandNames } from '../../../../src/app/main/commands.ts';

test('each command that a script may run is recognized in text, where it would be skipped', () => {
  const allowed = commandNames.filter((name) => lineRefusal([name]) === null);
  const missed = allowed.filter((name) => readCommand(`$ replab ${name}`) === null);
  expect(allowed).toContain('challenge');
  expect(missed, 'List it in command-forms.ts, or refuse it in line-refusal.ts').toEqual([]);
});
