import { defineCommand } from '../../cli/command.ts';
import { choice } from '../../cli/params.ts';
import { copyExample, exampleNames, examples } from '../init/examples.ts';

export const initCommand = defineCommand({
  name: 'init',
  summary: 'write a replab.yaml for your project, or copy an example',
  notes: [
    'init takes the stores and their versions from Compose, Prisma or Drizzle, the names of variables from .env files, and the schema and the commands from a migration directory, your framework, a Procfile or package.json. A line is active only if it rests on a clear fact. A guess becomes a comment with its reason. It runs none of your commands, copies no password, and overwrites nothing. See `replab help projects`.',
    `The example projects:\n${exampleNames.map((name) => `  ${name}\n      ${examples[name].summary}`).join('\n')}`,
  ],
  args: {},
  options: {
    example: choice(
      'EXAMPLE',
      `copy a project with a bug and its fix into a new directory: ${exampleNames.join(', ')}`,
      exampleNames,
    ),
  },
  examples: [
    { run: 'replab init', does: 'write replab.yaml for the project in the current directory' },
    { run: 'replab init --example orders', does: 'copy a small server that fails a drill' },
  ],
  async run(context, { options: { example } }) {
    if (example !== null) return copyExample(example, context.typed?.calledAs() ?? 'replab');
    return (await import('../init/project-file.ts')).writeProjectFile();
  },
});
