import { helpContents } from '../../src/app/main/help-contents.ts';
import { commandNames, commands } from '../../src/app/main/commands.ts';
import { readTopics } from '../../src/app/cli/topics.ts';

/** The table of docs/commands.md, with a row for each group of `replab help --all`. */
export function commandTable(): string {
  const rows = Object.entries(helpContents.groups).map(([group, title]) => {
    const names = commandNames.filter((name) => commands[name].group === group);
    return `| ${title} | ${names.map((name) => `\`${name}\``).join(', ')} |`;
  });
  return ['| group | commands |', '| --- | --- |', ...rows].join('\n');
}

/** The index of the manual, in the order of `replab help --all`. */
export function topicTable(): string {
  const sections = [...Map.groupBy(readTopics(), ({ group }) => group)].map(([group, members]) => {
    const rows = members.map(({ name, summary }) => `| [${name}](${name}.md) | ${summary} |`);
    return [`## ${group}`, '', '| topic | explains |', '| --- | --- |', ...rows].join('\n');
  });
  return sections.join('\n\n');
}
