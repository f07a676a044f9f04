import type { Option } from '../../cli/command.ts';
import { parsedOption, text, UsageError, verbatim, withCompletion } from '../../cli/params.ts';
import { withOption } from '../../commands/clusters/second-store.ts';
import { files } from '../../cli/completes.ts';

export const programArgument = withCompletion(
  files,
  verbatim('COMMAND', 'your program, after --; the default is `test:` in replab.yaml', false),
);

export const serveOptions = {
  with: withOption,
  serve: parsedOption(
    'COMMAND',
    'shell command that starts your server or worker; it and your command get the free ports PORT and REPLAB_SPARE_PORT; `none` overrides replab.yaml',
    (given) => (given === 'none' ? null : parseShellLine(given)),
  ),
  ready: shellOption(
    'shell command that exits with 0 once the server is ready; use `true` for a worker (default: when it listens at PORT)',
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
