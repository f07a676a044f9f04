import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { commandNames, commands } from '../../../src/app/main/commands.ts';
import { tempDir } from '../../support/until.ts';
import { runReplab } from '../../../src/app/main/replab.ts';

const connectionStrings = [
  'postgres://app:Tulip@Rose:Iris/Lily#Fern,Moss=Reed%40Sage"Palm\'Teak{Pine}@127.0.0.1:1/shop',
  'postgres://127.0.0.1:1/shop?password=Tulip,Rose=Iris',
  'sqlserver://127.0.0.1:1;pwd={Tulip;Rose Iris}',
  "host=127.0.0.1 port=1 password='Tulip Rose'",
];
const partOfPassword = /tulip|\brose|iris|lily|fern|moss|\breed|40sage|palm|teak|pine/i;
/** This is refused after all other words are parsed, so the command never runs. */
const refused = ['--timeout', 'soon'];

async function expectHidden(name: string, words: readonly string[]): Promise<void> {
  for (const json of [[], ['--json']]) {
    let printed = '';
    const print = (text: string): void => void (printed += text);
    const exit = await runReplab([name, ...json, ...words], {
      out: print,
      err: print,
      colour: false,
      interrupts: { onFirst: () => {} },
      stdin: () => Promise.reject(new Error('nobody types')),
      progress: () => ({ say: () => {}, announce: print, end: () => {} }),
      onScreenOpen: null,
      shell: null,
      inherited: {},
    });
    expect(exit, printed).not.toBe(0);
    expect(printed).not.toMatch(partOfPassword);
  }
}

test.for(commandNames)('%s prints no password of an argument or an option', async (name) => {
  const { args, options } = await commands[name].load();
  const fillers = Object.keys(args).map(() => 'n1');
  const valued = Object.keys(options).filter((option) => options[option]!.placeholder !== null);

  for (const text of connectionStrings) {
    for (let at = 0; at <= fillers.length; at += 1)
      await expectHidden(name, [...refused, ...fillers.toSpliced(at, 1, text)]);
    for (const option of valued) await expectHidden(name, [...refused, `--${option}`, text, ...fillers]);
  }
});

test.for(connectionStrings)('replab.yaml with %s', async (text) => {
  const file = join(tempDir(), 'replab.yaml');
  for (const option of Object.keys((await commands.drill.load()).options)) {
    writeFileSync(file, `${option}: ${JSON.stringify(text)}\n`);
    await expectHidden('drill', [...refused, '--file', file]);
  }
});

test.for(connectionStrings)('a command that cuts %s', async (text) => {
  await expectHidden('engines', [text]);
  await expectHidden('put', [text]);
});
