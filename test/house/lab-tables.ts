import { firstLab, ownLabs } from '../../src/app/commands/shared/lab-names.ts';
import { listLabEngines, openAll } from '../../src/app/lab/catalogue.ts';
import type { Lab } from '../../src/app/lab/lab.ts';
import { inCourseOrder } from '../../src/app/lab/list.ts';
import { read } from './sources.ts';

/** The chapter on replication, in the first edition. The table names only other chapters. */
const replicationChapter = 5;

/** The labs in the order of `lab list`, with a table for each part of the course, for labs/README.md. */
export function courseTables(): string {
  const labs = inCourseOrder(openAll(ownLabs()).labs);
  const tables = [...Map.groupBy(labs, partOf)].map(([part, members]) => {
    const rows = members.map((lab) => {
      const { name, front } = lab;
      return `| ${labs.indexOf(lab) + 1} | [${name}](${name}.md) | ${front.title}${otherChapter(lab)} | ${front.minutes} |`;
    });
    return [`### ${part}`, '', '| | lab | shows | minutes |', '| ---: | --- | --- | ---: |', ...rows].join(
      '\n',
    );
  });
  return tables.join('\n\n');
}

/** The heading in labs/notes.md above the lab's first topic. */
function partOf({ name, front }: Lab): string {
  if (name === firstLab) return 'Begin here';
  const [number] = front.notes[0]?.split('.') ?? [];
  if (number === undefined) return 'Beyond the chapter';
  return new RegExp(`^## ${number} · (.+)$`, 'm').exec(read('labs/notes.md'))![1]!;
}

function otherChapter({ front: { ddia } }: Lab): string {
  if (ddia === null || ddia.first === replicationChapter) return '';
  return ` (chapter ${ddia.first}; ${ddia.second} in the second edition)`;
}

/** The labs that run on real engines. */
export function labEnginesTable(): string {
  const rows = openAll(ownLabs()).labs.flatMap((lab) => {
    const engines = listLabEngines(lab);
    return engines.length === 1 ? [] : [`| ${lab.name} | ${engines.join(', ')} |`];
  });
  return ['| lab | engines |', '| --- | --- |', ...rows].join('\n');
}
