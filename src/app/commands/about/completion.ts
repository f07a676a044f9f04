import { defineCommand } from '../command.ts';
import { bash } from './completion/bash.ts';
import { fish } from './completion/fish.ts';
import { zsh } from './completion/zsh.ts';
import { requiredChoice } from '../params.ts';

const scripts = { bash, zsh, fish } as const;
type Shell = keyof typeof scripts;

export const completionCommand = defineCommand({
  name: 'completion',
  summary:
    'print a script for tab completion in bash, zsh or fish: commands, options, nodes, faults, clusters',
  notes: [
    'At each tab the script asks replab, which only reads files and starts nothing.',
    'To keep it, save the script where the shell looks for it. bash: ~/.local/share/bash-completion/completions/replab. zsh: a file _replab in a directory of $fpath. fish: ~/.config/fish/completions/replab.fish.',
  ],
  args: {
    shell: requiredChoice('SHELL', 'bash, zsh or fish', Object.keys(scripts) as Shell[]),
  },
  options: {},
  examples: [
    {
      run: 'replab completion bash',
      does: 'use it in this shell: `source <(replab completion bash)`; also for zsh',
    },
    { run: 'replab completion fish', does: 'use it in this shell: `replab completion fish | source`' },
  ],
  run: (_context, { args: { shell } }) =>
    Promise.resolve({
      kind: 'document',
      json: { schema: 'replab.completion/1', shell, script: scripts[shell] },
      text: () => scripts[shell].trimEnd(),
    }),
});
