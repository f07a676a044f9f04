import { tag, type Markup, type MarkupChild } from '../../report/page/markup.ts';
import { writePolicy } from '../../report/page/standalone.ts';
import { cleanText, colours, darkStyle, drawBarePlot } from './plot.ts';
import type { Sheet } from './sheet.ts';

const variables = Object.entries(colours).map(([name, values]) => `--${name}:light-dark(${values.join()})`);
const style = `
:root { color-scheme: light dark; ${variables.join('; ')} }
body { max-width: 1208px; margin: 0 auto; padding: 24px; background: var(--paper); color: var(--ink) }
body { font: 15px/1.5 system-ui, sans-serif; overflow-wrap: break-word }
h1 { font-size: 22px; line-height: 1.25 }
figure { margin: 0 0 28px; overflow-x: auto }
svg { width: 100%; min-width: 900px; height: auto }
table { border-collapse: collapse; font-variant-numeric: tabular-nums }
th, td { padding: 4px 12px; text-align: left }
tbody tr:nth-child(odd), code { background: var(--panel) }
dl { display: grid; grid-template-columns: fit-content(30%) minmax(0, 1fr); gap: 4px 20px }
dt { font-weight: 700 }
dd { margin: 0; color: var(--soft) }
code { padding: 1px 4px; font: 0.9em ui-monospace, monospace }
${darkStyle}`;

/** Returns a comparison as one HTML document that needs no other file and no script. */
export function formatPage(sheet: Sheet): string {
  const head = tag(
    'head',
    {},
    tag('meta', { charset: 'utf-8' }),
    writePolicy('', style),
    tag('meta', { name: 'viewport', content: 'width=device-width, initial-scale=1' }),
    tag('title', {}, cleanText(sheet.story)),
    // Without an icon, a browser asks the server for one.
    tag('link', { rel: 'icon', href: 'data:,' }),
    tag('style', {}, { markup: style }),
  );
  const meanings = sheet.columns.map(({ title, meaning }) => [
    tag('dt', {}, cleanText(title)),
    tag('dd', {}, formatProse(meaning)),
  ]);
  const body = tag(
    'body',
    {},
    tag('h1', {}, formatProse(sheet.story)),
    tag('figure', {}, drawBarePlot(sheet)),
    tag('figure', {}, formatTable(sheet)),
    tag('dl', {}, meanings),
    sheet.notes.map((note) => tag('p', {}, formatProse(note))),
  );
  return `<!doctype html>\n${tag('html', { class: 'replab-compare', lang: 'en' }, head, body).markup}\n`;
}

function formatTable({ varied, settings, columns }: Sheet): Markup {
  const titles = [...varied, ...columns.map(({ title }) => title)];
  const header = titles.map((title) => tag('th', { scope: 'col' }, cleanText(title)));
  const rows = settings.map((values, row) =>
    tag(
      'tr',
      {},
      values.map((value) => tag('th', { scope: 'row' }, cleanText(value))),
      columns.map(({ cells }) => tag('td', {}, cleanText(cells[row]!.text))),
    ),
  );
  return tag('table', {}, tag('thead', {}, tag('tr', {}, header)), tag('tbody', {}, rows));
}

/** Text between a pair of backquotes becomes code. */
function formatProse(text: string): MarkupChild {
  const parts = cleanText(text).split(/`([^`]+)`/);
  return parts.map((part, i) => (i % 2 === 0 ? part : tag('code', {}, part)));
}
