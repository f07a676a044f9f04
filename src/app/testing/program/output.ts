/** Picks the lines of a program's output that tell what went wrong. */
import { shortenToCells } from '../../../lib/cells.ts';
import { escapeControls } from '../../../lib/controls.ts';
import type { CapturedRun } from './captured-run.ts';

/** Blank lines, rules, and the frames of JavaScript, Java, Ruby, Python and PHP. */
const stackLine = /^[\s^~=_⎯-]*$|^\s+(?:at \S|from \S+:\d|File ".*", line \d)|^Traceback |^#\d+ /;
/** A test runner also prints the code around an error. */
const codeLine = /^[\s>]*(?:\d+ ?\||(?:except|raise|throw|rescue|catch|const)\b)/;
/** Node prints the properties of an error in braces, after its last frame, or after `[Error: …]` if it has no stack. */
const errorProperties = /^(?: +at .*|\[\w*Error\b.*\]) \{\r?\n(?: .*\r?\n?)+/gm;
/** Such as `fatal: true,`. A property whose value is another error, such as `[cause]`, is an error line itself. */
const plainProperty = /^ +\S+: (?:(?:true|false|null|undefined)\b|-?\d|['"`{]|\[(?!\w*Error\b))/;
/** The surest first. */
const errorForms = [
  /(?:error|exception|fatal|panic|[a-z]timeout(?=: [a-z]+\S* \w))(?: \[\w+\])?: *\S|\([\w:]+(?:Error|Exception)\)|^E {3,12}\w/i,
  /error|exception|ECONN|\b(?:lost|closed|reset|broke|broken|EOF)\b/i,
];

function listLines(output: string): readonly string[] {
  return output.split(/[\r\n]+/).filter((line) => !stackLine.test(line));
}

function listErrorProperties(output: string): readonly string[] {
  const blocks = output.match(errorProperties) ?? [];
  return blocks.flatMap(listLines).filter((line) => plainProperty.test(line));
}

/** The indexes of those `lines` of `output` that look most like an error, or else of all that the clean run lacks. */
function findErrorLines(lines: readonly string[], output: string, cleanOutput: string): readonly number[] {
  const properties = new Set(listErrorProperties(output));
  const usual = new Set(listLines(cleanOutput).map(maskValues));
  const novel = [...lines.keys()].filter(
    (at) => !usual.has(maskValues(lines[at]!)) && !codeLine.test(lines[at]!) && !properties.has(lines[at]!),
  );
  return (
    errorForms.map((form) => novel.filter((at) => form.test(lines[at]!))).find(({ length }) => length > 0) ??
    novel
  );
}

/** Times, ports and ids differ between equal failures. */
function maskValues(line: string): string {
  return line.replaceAll(/[\w.-]+/g, (word) => (/\d/.test(word) ? '0' : word));
}

/** The newest line that looks most like an error, without the lines that `cleanOutput` has too. */
export function findLastError(output: string, cleanOutput = ''): string | null {
  const lines = listLines(output);
  return lines[findErrorLines(lines, output, cleanOutput).at(-1) ?? -1]?.trim() ?? null;
}

/** Equal for runs that have failed in the same way. */
export function nameFailure({ exit, output, afterTrap = output }: CapturedRun, clean: CapturedRun): string {
  const lines = listLines(afterTrap);
  // Some libraries put the statement before their message.
  const line = lines[findErrorLines(lines, afterTrap, clean.output)[0] ?? -1]?.split(' - ').at(-1) ?? '';
  return `${exit} ${maskValues(line)}`;
}

/** The first error since the trap, the last one, and then the lines from the trap on. Without a trap, the last lines. */
export function excerptOutput(
  { output, afterTrap }: Pick<CapturedRun, 'output' | 'afterTrap'>,
  max: number,
  cleanOutput = '',
): readonly string[] {
  const lines = [...new Set(listLines(afterTrap ?? output))];
  const errors = findErrorLines(lines, afterTrap ?? output, cleanOutput);
  const rest = afterTrap === undefined ? [...lines.keys()].toReversed() : lines.keys();
  const kept = [...new Set([...errors.slice(0, 1), ...errors.slice(-1), ...rest])]
    .slice(0, max)
    .toSorted((a, b) => a - b);
  return kept.map((at, index) => {
    const gap = at > (kept[index - 1] ?? -1) + 1 ? '… ' : '';
    return `| ${gap}${shortenToCells(escapeControls(lines[at]!.replaceAll('\t', '  ')), 200)}`;
  });
}

/** The end of the output of a command that checks something, which usually says why it has failed. */
export function listLastLines(output: string): readonly string[] {
  return output
    .split(/[\r\n]+/)
    .filter((line) => line.trim() !== '')
    .slice(-3);
}
