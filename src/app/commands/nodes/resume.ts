import { nodeActionCommand } from './node-action.ts';

export const resumeCommand = nodeActionCommand({
  action: 'resume',
  summary: 'let paused nodes continue (SIGCONT)',
  notes: [
    'The node now executes the requests that arrived during the pause. `all` ignores nodes that are down; `@random` is one of the paused nodes.',
  ],
  examples: [{ run: 'replab resume all', does: 'let all paused nodes continue' }],
  ofRunning: true,
  done: 'resumed',
  already: 'was not paused',
  returns: true,
  randomOf: ['paused'],
});
