import { expect, test } from 'vitest';
import { LineEditor } from '../../../../src/app/watch/keys/line-editor.ts';
import { healthy, told, type RenderedModel } from '../story.ts';

function press(model: RenderedModel, ...keys: readonly string[]): string {
  for (const key of keys) model.press(key);
  return model.rows().at(-2)!;
}

test('the editor edits in the middle of a line, has a history, and takes no control characters', () => {
  const editor = new LineEditor();
  editor.insert('put\u2028x\u001B1');
  for (const key of ['left', 'left', 'y', 'ctrl-o']) editor.press(key);
  expect(editor.take()).toBe('put xy 1');
  for (const key of ['ctrl-d', 'up', 'ctrl-w', 'home', 'delete']) editor.press(key);
  expect(editor.text).toBe('ut xy ');
});

test('a suggested line keeps a key with a line break, also after an edit', () => {
  const editor = new LineEditor();
  editor.reset("put 'a\nb' 12");
  for (const key of ['backspace', 'left', '3']) editor.press(key);
  expect(editor.take()).toBe("put 'a\nb' 31");
});

test('`:` has a cursor, and a history that each prompt enters at its end', () => {
  const model = told([healthy(3, 10, 1000)]);
  press(model, ...':heal'.split(''), 'enter', ...':diff'.split(''), 'enter', ...'/n2'.split(''), 'enter');
  expect(press(model, ':', 'up', 'up')).toBe(' : replab heal█');
  expect(press(model, 'esc', ':', 'up', 'left', 'left')).toBe(' : replab di│ff');
});

test('Tab adds what the candidates share, and lists them until the next key', async () => {
  const model = told([healthy(3, 10, 1000)]);
  press(model, ...':kill'.split(''), 'space');
  expect(model.press('tab')).toEqual({ kind: 'complete' });
  await model.editors.command.complete(() => Promise.resolve([['n2', 'n1'], '']));
  expect(model.rows().slice(-3, -1)).toEqual(['   n1  n2', ' : replab kill n█']);
  press(model, '2');
  expect(model.rows().at(-3)).toBe('');
});

test('no text of a component reaches the terminal as a control code', () => {
  const text = '\u001B[31m\u001B]8;;x\u0007\n';
  const model = told([healthy(3, 10, 1000)], { called: text });
  expect(press(model, ':')).toBe(String.raw` : \u{1b}[31m\u{1b}]8;;x\u{7}\n █`);
});
