/** The generated blocks of docs/figures.md and of the README, as a function of one run. */
import { median, type Figure } from './measure.ts';
import type { PartName } from './parts.ts';
import type { Setting } from './setting.ts';
import { formatComparisons, formatListItem } from './tables.ts';

export interface PageRun {
  readonly setting: Setting;
  readonly figures: Readonly<Partial<Record<PartName, readonly Figure[]>>>;
}

/** Each table of the page, with its parts and their numbers of runs. README.md has the budget of time. */
const tables: Readonly<Record<string, Readonly<Partial<Record<PartName, number>>>>> = {
  clusters: { up: 5, memory: 1 },
  commands: { commands: 3 },
  engines: { engines: 3, couchdb: 3 },
  baseline: { baseline: 3 },
  init: { 'init-10mb': 1 },
  programs: { drill: 1, sweep: 1, serve: 1 },
  data: { data: 1 },
  check: { check: 1 },
  replicated: { replicated: 3 },
  single: { resp: 3 },
  proxy: { hop: 3 },
  traps: { taps: 3 },
};

/** The figures that the README repeats. It has no headings for them, so some need a fuller label. */
export const headlines: readonly (readonly [part: PartName, name: string, label?: string])[] = [
  ['up', '`up` of 3 nodes'],
  ['drill', 'a passing `drill` of 7 scenarios', 'a passing `drill` on PostgreSQL'],
];

/** The parts of the page, each with its number of runs. */
export const pageParts = Object.values(tables).flatMap((table) =>
  Object.entries(table),
) as readonly (readonly [PartName, number])[];

/** Throws unless each figure for the page has a peer, and all have a median above zero. */
export function requireFigures(part: PartName, figures: readonly Figure[] = []): readonly Figure[] {
  const shown = figures.filter(({ isDetail }) => isDetail !== true);
  if (shown.length === 0) throw new Error(`The part ${part} has no figures.`);
  const alone = shown.find(({ beside = [] }) => beside.length === 0);
  if (alone !== undefined) throw new Error(`The part ${part} has no peer for "${alone.name}".`);
  for (const figure of shown)
    for (const { name, values } of [figure, ...(figure.beside ?? [])])
      if (!values.every(Number.isFinite) || !(median(values) > 0))
        throw new Error(`The part ${part} has no valid values for "${name}": [${values.join(', ')}].`);
  return shown;
}

/** Throws if the page lacks the marks of a block. */
export function requireMarks(page: string): void {
  const lacking = ['setting', ...Object.keys(tables)].filter((name) => !blockOf(name).test(page));
  if (lacking.length > 0) throw new Error(`docs/figures.md lacks the marks of: ${lacking.join(', ')}.`);
}

export function fillPage(page: string, { setting, figures }: PageRun): string {
  requireMarks(page);
  const peers = new Intl.ListFormat('en-GB').format(setting.peers);
  let text = fillBlock(page, 'setting', `${describeSetting(setting)}\nThe other programs were ${peers}.`);
  for (const [name, table] of Object.entries(tables)) {
    const rows = (Object.keys(table) as PartName[]).flatMap((part) => requireFigures(part, figures[part]));
    text = fillBlock(text, name, formatComparisons(rows));
  }
  return text;
}

/** A README without the marks stays as it is. */
export function fillReadme(readme: string, { setting, figures }: PageRun): string {
  const items = headlines.map(([part, name, label = name]) => {
    const figure = requireFigures(part, figures[part]).find((one) => one.name === name);
    if (figure === undefined) throw new Error(`The part ${part} has no figure "${name}" for the README.`);
    // The README describes today's product, so a comparison with an earlier release stays on the page.
    const beside = figure.beside!.filter((peer) => !/^replab \d/.test(peer.name));
    return formatListItem({ ...figure, name: label, beside });
  });
  return fillBlock(readme, 'figures', [describeSetting(setting), '', ...items].join('\n'));
}

function describeSetting({ date, cores, processor, node }: Setting): string {
  return `Measured on ${date}, with Node.js ${node} on ${cores} ${cores === 1 ? 'core' : 'cores'} (${processor}).`;
}

function blockOf(name: string): RegExp {
  return new RegExp(`(?<=<!-- ${name}:begin -->\\n)[^]*?(?=<!-- ${name}:end -->)`);
}

function fillBlock(text: string, name: string, block: string): string {
  return text.replace(blockOf(name), () => `${block}\n`);
}
