import { readFileSync } from 'node:fs';
import { expect, onTestFinished, test } from 'vitest';
import { formatPage } from '../../../../src/app/labs/compare/page.ts';
import { colours, drawPlot } from '../../../../src/app/labs/compare/plot.ts';
import type { Sheet, SheetCell } from '../../../../src/app/labs/compare/sheet.ts';
import { hasBrowser, launchBrowser } from '../../../support/browser.ts';

function makeCell(median: number, min = median, max = median): SheetCell {
  return { text: `is ${median}`, spread: { median, min, max } };
}

function makeSheet(...cells: SheetCell[]): Sheet {
  return {
    story: 'The leader crashes.',
    varied: ['mode', 'r+w'],
    settings: cells.map((_, i) => ['leaderless', `${i}`]),
    columns: [{ title: 'downtime', meaning: 'the longest gap', cells }],
    notes: [],
  };
}

function findNumbers(svg: string, pattern: RegExp): number[] {
  return [...svg.matchAll(pattern)].map(([, number]) => Number(number));
}

const bar = /<rect y="2" width="([^"]+)"/g;
const arrowhead = /d="M(\S+) -1l/g;

test('bars and whiskers are proportional to their figures, from zero', () => {
  const svg = drawPlot(makeSheet(makeCell(10), makeCell(30, 20, 40), makeCell(0)));
  const [unit, ...others] = findNumbers(svg, bar);
  const whisker = /d="M(\d+) 5v8m0-4H(\d+)/.exec(svg)!.slice(1).map(Number);
  expect([...others, ...whisker].map((x) => (x / unit!).toFixed(1))).toEqual(['3.0', '0.0', '2.0', '4.0']);
  expect(svg).toContain('>mode=leaderless, r+w=2<');
});

test.for([makeCell(Infinity), makeCell(Infinity, 2), makeCell(2, 1, Infinity)])(
  'an unbounded figure ends in an arrow far beyond each finite bar: $spread',
  (cell) => {
    const svg = drawPlot(makeSheet(makeCell(900), cell));
    const bars = findNumbers(svg, bar);
    expect(bars).toHaveLength(cell.spread!.median === Infinity ? 1 : 2);
    expect(findNumbers(svg, arrowhead).map((x) => x > 1.5 * bars[0]!)).toEqual([true]);
  },
);

test('a figure that is not known has only its text, and a column of zeros has empty bars', () => {
  const svg = drawPlot(makeSheet({ text: 'not known', spread: null }, makeCell(0)));
  expect(svg).toContain('>not known<');
  expect(findNumbers(svg, bar)).toEqual([0]);
  expect(svg.match(/<path/g)).toHaveLength(1);
});

test('the page has the table, and code for each pair of backquotes', () => {
  const page = formatPage({ ...makeSheet(makeCell(3)), notes: ['Try `a<b`, not ` <i>.'] });
  expect(page).toContain('<th scope="row">leaderless<th scope="row">0<td>is 3');
  expect(page).toContain('<p>Try <code>a&#60;b</code>, not ` &#60;i&#62;.</p>');
});

test('the colours are those of the other reports', () => {
  const css = readFileSync(
    new URL('../../../../src/app/report/page/browser/page.css', import.meta.url),
    'utf8',
  );
  for (const [name, values] of Object.entries(colours))
    expect(css).toContain(`--${name}: light-dark(${values.join(', ')});`);
});

test.skipIf(!hasBrowser())(
  'long texts with markup stay text in valid XML, whole and apart',
  { tags: ['full'] },
  async () => {
    const text = `<b a="1">&amp;]]>\u0000\u001b\ud800\uffff ${'W'.repeat(30)} a long text`;
    const cells = [makeCell(1), makeCell(Infinity), { spread: null }].map(({ spread }) => ({ text, spread }));
    const sheet: Sheet = {
      story: text.repeat(5),
      varied: [text],
      settings: cells.map(() => [text]),
      columns: Array.from({ length: 9 }, () => ({ title: text, meaning: text.repeat(3), cells })),
      notes: [text.repeat(5), text],
    };
    expect(formatPage(sheet)).not.toMatch(/<b |\p{Surrogate}|[^\n\P{Control}]/u);

    const browser = await launchBrowser();
    onTestFinished(() => browser.close());
    const page = await browser.newPage();
    await page.goto(`data:image/svg+xml,${encodeURIComponent(drawPlot(sheet))}`);
    const found = await page.evaluate(`{
    const frame = document.documentElement.getBoundingClientRect();
    const boxes = [...document.querySelectorAll('text')].map((text) => text.getBoundingClientRect());
    const overlap = (a, b) => a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom;
    ({
      elements: [...new Set([...document.querySelectorAll('*')].map((element) => element.localName))],
      clipped: boxes.filter((box) => box.right > frame.right || box.bottom > frame.bottom).length,
      overlapping: boxes.filter((a) => boxes.some((b) => a !== b && overlap(a, b))).length,
    });
  }`);
    const elements = ['svg', 'title', 'style', 'rect', 'g', 'text', 'path'];
    expect(found).toEqual({ elements, clipped: 0, overlapping: 0 });
  },
);
