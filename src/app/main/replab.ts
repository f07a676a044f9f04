import type { Application } from '../cli/application.ts';
import { execute } from '../cli/execute.ts';
import type { Host } from '../cli/host.ts';
import { commands } from './commands.ts';
import { findSynonym } from './synonyms.ts';

/** All of replab, as `app/cli/` sees it. Each part is loaded when a command line needs it. */
export const replab: Application = {
  commands,
  findSynonym: (word) => findSynonym(word),
  loadHelp: async () => (await import('./help-contents.ts')).helpContents,
  welcome: async (findRoot, layout) => (await import('./welcome.ts')).readWelcome(findRoot, layout),
  applyOptionsFile: async (command, typed, path) =>
    (await import('./options-file.ts')).applyOptionsFile(command, typed, path),
};

/** Runs one command line. Returns the exit code and never rejects. */
export function runReplab(argv: readonly string[], host: Omit<Host, 'app'>): Promise<number> {
  return execute(argv, { ...host, app: replab });
}
