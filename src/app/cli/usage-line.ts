import type { Command } from './command.ts';

/** `put KEY [VALUE] [options]`. */
export function usageLine(command: Command): string {
  const args = Object.values(command.args).map(({ placeholder, required, several }) => {
    const word = several ? `${placeholder}...` : placeholder;
    return required ? word : `[${word}]`;
  });
  const options = Object.keys(command.options).length > 0 ? ['[options]'] : [];
  // Options after the first word of another command line would belong to that line.
  if (Object.values(command.args)[0]?.verbatim) return [command.name, ...options, '--', ...args].join(' ');
  return [command.name, ...args, ...options].join(' ');
}
