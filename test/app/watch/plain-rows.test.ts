import xterm from '@xterm/headless';
import { Box, renderToString, Text } from 'ink';
import { createElement } from 'react';
import { expect, test, vi } from 'vitest';
import { joinRows } from '../../../.config/plain-rows/join-rows.ts';
import Output from '../../../node_modules/ink/build/output.js';
import { viewNames } from '../../../src/app/text/view-names.ts';
import { told, twoLeaders, writing } from './story.ts';

const size = { columns: 120, rows: 40 };

/** The last frame of `draw`, from Ink's grid and from `joinRows`. */
function drawBothWays(draw: () => unknown) {
  using get = vi.spyOn(Output.prototype, 'get');
  draw();
  const { output: grid } = get.mock.results.at(-1).value as { output: string };
  return { grid, joined: joinRows(get.mock.contexts.at(-1))?.output };
}

/** The character and the style of each cell that a terminal shows for this text. */
async function readCells(text: string) {
  const terminal = new xterm.Terminal({
    cols: size.columns,
    rows: size.rows,
    convertEol: true,
    allowProposedApi: true,
  });
  await new Promise((resolve) => terminal.write(text, resolve));
  return Array.from({ length: size.rows }, (_row, y) =>
    Array.from({ length: size.columns }, (_cell, x) => {
      const cell = terminal.buffer.active.getLine(y).getCell(x);
      const style = [cell.getFgColor(), cell.getBgColor(), cell.isBold(), cell.isDim(), cell.isInverse()];
      return `${cell.getChars()}${style.join()}`;
    }).join(' '),
  );
}

test("each view of watch needs no grid, and looks as it does on Ink's grid", async () => {
  const model = told([...writing(3), twoLeaders(3, 1310, 12_000)], { size });
  for (const key of [...viewNames.map((_, i) => String(i + 1)), '?', ':', 'p']) {
    model.press(key);
    const { grid, joined } = drawBothWays(() => model.rows({ colour: true }));
    expect(joined, key).toBeTypeOf('string');
    expect(await readCells(joined), key).toEqual(await readCells(grid));
  }
});

test.for([
  ['a wide character', {}, '名前'],
  ['a line break', {}, 'a\nb'],
  ['texts that overlap', { marginLeft: -1 }, 'a'],
  ['a clipped text', { overflow: 'hidden', width: 1 }, 'a'],
])('%s: Ink draws the frame on its grid', ([, style, text]) => {
  const second = createElement(Box, style, createElement(Text, null, text));
  const row = createElement(Box, null, createElement(Text, null, 'key'), second);
  expect(drawBothWays(() => renderToString(row)).joined).toBeUndefined();
});
