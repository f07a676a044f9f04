import type { Option } from '../command.ts';
import { parsedOption, text, UsageError } from '../params.ts';

export const serveOptions = {
  serve: parsedOption(
    'COMMAND',
    'start your server or worker with this shell command; it and your command get a free PORT; none overrides replab.yaml',
    (given) => (given === 'none' ? null : parseShellLine(given)),
  ),
  ready: shellOption(
    'the server is ready when this shell command ends with exit 0; `true` suits a worker (default: when it listens at PORT)',
  ),
};

export function shellOption(summary: string): Option<string | null> {
  return text('COMMAND', summary, parseShellLine);
}

/** A shell ends a blank line with exit 0, which would count as a success. `--` means that the value is missing. */
function parseShellLine(given: string): string {
  if (given.trim() === '' || given === '--') throw new UsageError('a shell command');
  return given;
}
