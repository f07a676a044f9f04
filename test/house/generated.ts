import { courseTables, labEnginesTable } from './lab-tables.ts';
import { limitTable } from './limit-table.ts';
import { commandTable, topicTable } from './readme-tables.ts';
import { read } from './sources.ts';

/** The parts of READMEs and pages that `npm run docs` writes, each between `<!-- name:begin -->` and `<!-- name:end -->`. */
const generated: Readonly<Record<string, Readonly<Record<string, () => string | Promise<string>>>>> = {
  'docs/README.md': { topics: topicTable },
  'docs/commands.md': { commands: commandTable },
  'docs/limits.md': { limits: limitTable },
  'labs/README.md': { course: courseTables, engines: labEnginesTable },
};

/** These files as they should be. */
export async function freshReadmes(): Promise<ReadonlyMap<string, string>> {
  const fresh = new Map<string, string>();
  for (const [path, parts] of Object.entries(generated)) {
    let text = read(path);
    for (const [name, write] of Object.entries(parts)) text = withBlock(text, name, await write());
    fresh.set(path, text);
  }
  return fresh;
}

function withBlock(text: string, name: string, block: string): string {
  const [begin, end] = [`<!-- ${name}:begin -->`, `<!-- ${name}:end -->`];
  const [from, to] = [text.indexOf(begin), text.indexOf(end)];
  if (from < 0 || to < from) throw new Error(`no block called ${name}`);
  return `${text.slice(0, from + begin.length)}\n${block}\n${text.slice(to)}`;
}
