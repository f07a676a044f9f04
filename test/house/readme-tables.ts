import { commandNames, commands, groups } from '../../src/app/commands/commands.ts';
import { readTopics } from '../../src/app/cli/topics.ts';

/** The table of docs/commands.md, from the commands' own summaries. */
export async function commandTable(): Promise<string> {
  const rows = await Promise.all(
    commandNames.map(async (name) => {
      const { summary } = await commands[name].load();
      return { group: commands[name].group, name, summary };
    }),
  );
  const sections = Object.entries(groups).map(([group, title]) => {
    const lines = rows
      .filter((row) => row.group === group)
      .map(({ name, summary }) => `| \`${name}\` | ${summary.replaceAll('|', String.raw`\|`)} |`);
    return [`| **${title}** | |`, ...lines].join('\n');
  });
  return ['| command | does |', '| --- | --- |', ...sections].join('\n');
}

/** The README's table of the pages, in the order of `replab help`. */
export function topicTable(): string {
  const rows = [...Map.groupBy(readTopics(), ({ group }) => group)].flatMap(([group, members]) => [
    `| **${group}** | |`,
    ...members.map(({ name, summary }) => `| [${name}](docs/${name}.md) | ${summary} |`),
  ]);
  return ['| topic | explains |', '| --- | --- |', ...rows].join('\n');
}
