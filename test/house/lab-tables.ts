import { ownLabs } from '../../src/app/commands/shared/lab-names.ts';
import { listLabEngines, openAll } from '../../src/app/labs/catalogue.ts';
import type { Lab } from '../../src/app/labs/lab.ts';
import { findCoursePart, tourLabs } from '../../src/app/labs/course/syllabus.ts';

/** The chapter on replication, in the first edition. The table names only other chapters. */
const replicationChapter = 5;

/** The labs in the order of `lab list`, with a table for each part of the course, for labs/README.md. */
export function courseTables(): string {
  const { labs } = openAll(ownLabs());
  const tables = [...Map.groupBy(labs, ({ name }) => findCoursePart(name))].map(([part, members]) => {
    const rows = members.map((lab) => {
      const { name, front } = lab;
      return `| ${labs.indexOf(lab) + 1} | [${name}](${name}.md)${tourLabs.includes(name) ? ' ★' : ''} | ${front.title}${otherChapter(lab)} | ${front.minutes} |`;
    });
    return [`### ${part}`, '', '| | lab | shows | minutes |', '| ---: | --- | --- | ---: |', ...rows].join(
      '\n',
    );
  });
  return tables.join('\n\n');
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
