import { defineCommand } from '../../cli/command.ts';
import { bash } from './completion/bash.ts';
import { fish } from './completion/fish.ts';
import { zsh } from './completion/zsh.ts';
import { requiredChoice } from '../../cli/params.ts';

const scripts = { bash, zsh, fish } as const;
type Shell = keyof typeof scripts;

export const completionCommand = defineCommand({
  name: 'completion',
  summary: 'print a tab completion script for bash, zsh or fish',
  notes: [
    'It completes commands, options, nodes, faults and clusters. Completion only reads files, and starts nothing.',
    "To install the script, save it in your shell's completion directory. bash: ~/.local/share/bash-completion/completions/replab. zsh: a file _replab in a directory of $fpath. fish: ~/.config/fish/completions/replab.fish.",
  ],
  args: {
    shell: requiredChoice('SHELL', 'bash, zsh or fish', Object.keys(scripts) as Shell[]),
  },
  options: {},
  examples: [
    {
      run: 'replab completion bash',
      does: 'enable completion in this shell: `source <(replab completion bash)`; also for zsh',
    },
    {
      run: 'replab completion fish',
      does: 'enable completion in this shell: `replab completion fish | source`',
    },
  ],
  run: (_context, { args: { shell } }) =>
    Promise.resolve({
      kind: 'document',
      json: { schema: 'replab.completion/1', shell, script: scripts[shell] },
      text: () => scripts[shell].trimEnd(),
    }),
});
