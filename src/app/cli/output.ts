import type { DocumentResult, StreamResult, PrintedError } from './command.ts';
import { briefStyle, plain, type Style } from '../../lib/style.ts';
import { hasErrorCode, describeBriefly, type ReplabError } from '../../cluster/control/errors/errors.ts';
import { withCommand, withoutCluster } from './called-as.ts';
import { documentOf, errorDocumentOf } from './document.ts';
import { encodeLine } from '../../cluster/control/framing.ts';
import type { ChoiceRng } from '../../lib/choice-rng.ts';
import { fold } from '../../lib/fold.ts';
import { escapeControls } from '../../lib/controls.ts';
import { formatAdvice } from '../../lib/advice.ts';

export interface OutputStreams {
  /** `exact`: a pipe or a file gets the text with its control characters. */
  out(text: string, form?: 'exact'): void;
  err(text: string): void;
  /** Resolves when standard output can take more text. */
  drained?(): Promise<void>;
  /** The width of the terminal now; unknown if absent. */
  columns?(): number | undefined;
  /** The same for the terminal that shows errors. */
  errorColumns?(): number | undefined;
  /** The start of suggested command lines: see `called-as.ts`. `replab` if absent. */
  calledAs?(where?: 'in another terminal'): string;
  /** As in `Elsewhere`. */
  readonly promptCluster?: string | undefined;
  /** Gets each result and error a second time, in the style `briefStyle`. */
  readonly brief?: Pick<OutputStreams, 'out' | 'err'> | undefined;
}

/** Results go to standard output, everything else to standard error. */
export interface Output extends OutputStreams {
  readonly json: boolean;
  readonly quiet: boolean;
  /** As in `Host`. */
  readonly suggests?: boolean;
  readonly style: Style;
  /** The random choices of the command; null before it runs. */
  readonly rng: ChoiceRng | null;
}

/** The output for the brief form; null if the caller wants none. */
function briefOutputOf({ brief, ...output }: Output): Output | null {
  return brief === undefined ? null : { ...output, ...brief, style: briefStyle };
}

export function printDocument(result: DocumentResult, output: Output): void {
  const brief = briefOutputOf(output);
  if (brief !== null) printDocument(result, brief);
  if (output.json) {
    output.out(encodeLine({ ...result.json, ...exitJson(result), ...choicesJson(output) }));
    return;
  }
  const own = result.text(output.style, output.columns?.() || undefined);
  const text = result.suggests === true ? adaptCommands(own, output) : own;
  if (text !== '') output.out(`${text}\n`, result.exact && 'exact');
  const closing = result.closing?.(output.style, output.quiet) ?? '';
  if (closing !== '') output.err(`${closing}\n`);
  if (output.quiet) return;
  printChoices(output);
  const note = result.note?.(output.style) ?? '';
  if (note !== '') output.err(`${output.style.dim(note)}\n`);
  if (output.suggests !== false && result.next !== undefined && result.next.length > 0) {
    const called = output.calledAs?.();
    const lines = new Set(result.next.map((advice) => `  ${formatAdvice(advice, called)}`));
    const comment = result.firstStep === undefined ? '' : `  # ${result.firstStep}\n`;
    output.err(output.style.dim(`next:\n${comment}${[...lines].join('\n')}\n`));
  }
}

export function printNote(note: string | null, { json, quiet, style, err }: Output): void {
  if (note !== null && !json && !quiet) err(`${style.dim(`note: ${note}`)}\n`);
}

/** Prints the items. Returns them as JSON if `isKept`, else null. */
export async function printStream(
  { items, empty, paced }: StreamResult,
  output: Output,
  isKept: boolean,
): Promise<readonly unknown[] | null> {
  const kept: unknown[] = [];
  let count = 0;
  const columns = output.columns?.() || undefined;
  const outputs = [output, briefOutputOf(output)].filter((one) => one !== null);
  for await (const { json, text } of items) {
    for (const one of outputs) {
      if (count === 0) printChoices(one);
      const line = one.json ? (json === null ? null : encodeLine(json)) : text(one.style, columns);
      if (line !== null) one.out(one.json ? line : `${line}\n`);
    }
    count += 1;
    if (isKept && json !== null) kept.push(json);
    if (paced === true) await output.drained?.();
  }
  if (count === 0 && empty !== undefined && !output.json && !output.quiet)
    for (const one of outputs) one.err(`${one.style.dim(adaptCommands(empty, one))}\n`);
  return isKept ? kept : null;
}

/** Changes the command lines in backquotes to the form that the user types. */
function adaptCommands(text: string, { calledAs, promptCluster }: Output): string {
  if (promptCluster !== undefined) return withoutCluster(text, promptCluster);
  return calledAs === undefined || !text.includes('`replab ') ? text : withCommand(text, calledAs());
}

/** Prints the random choices and the seed that repeats them. */
function printChoices({ json, quiet, style, rng, err }: Output): void {
  if (json || quiet || rng === null || rng.drawn.length === 0) return;
  const choices = rng.drawn.map(({ by, chose }) => `${by} is ${chose}`).join(', ');
  err(`${style.dim(`${choices} (--seed ${rng.seed})`)}\n`);
}

/** The exit code and outcome, if the result has an exit code of its own. */
function exitJson(result: DocumentResult): object {
  if ((result.programExit ?? result.exit) === undefined) return {};
  const { exit, outcome } = documentOf(result);
  return { exit, outcome };
}

function choicesJson({ rng }: Output): object {
  return rng === null || rng.drawn.length === 0 ? {} : { chance: { seed: rng.seed, drawn: rng.drawn } };
}

/**
 * Prints what happened, why, how to fix it, and the log if there is one. With `--json`, prints one document on
 * standard output instead.
 */
export function printError(
  error: ReplabError,
  output: Output,
  onPrinted?: (error: PrintedError) => void,
): void {
  const { what, why, fix } = describeBriefly(error);
  if (output.json) {
    output.brief?.err(`${what}\n`);
    output.out(encodeLine({ ...errorDocumentOf(error), ...choicesJson(output) }));
    return;
  }
  printChoices(output);
  const { style } = output;
  const { log } = error.facts;
  const quoted = hasErrorCode(error, 'program-broke')
    ? String(error.facts.output).split('\n').filter(Boolean)
    : [];
  const furtherMistakes = hasErrorCode(error, 'bad-lab') ? (error.facts.also?.split('\n') ?? []) : [];
  const folded = (text: string, indent: number): string =>
    foldError(output, escapeControls(adaptCommands(text, output)), indent);
  const printed = {
    what: folded(what, 'replab: '.length),
    why: folded(why, '  why: '.length),
    fix: folded(fix, '  fix: '.length),
  };
  onPrinted?.(printed);
  output.brief?.err(`${printed.what}\n${printed.why}\n`);
  const lines = [
    `${style.bad('replab:')} ${printed.what}`,
    ...(why === '' ? [] : [`  why: ${printed.why}`]),
    ...quoted.map((line) => `       ${escapeControls(line)}`),
    ...furtherMistakes.map((line) => `  also: ${folded(line, '  also: '.length)}`),
    ...(fix === '' ? [] : [`  fix: ${printed.fix}`]),
    ...(typeof log === 'string' ? [`  log: ${escapeControls(log)}`] : []),
  ];
  output.err(`${lines.join('\n')}\n`);
}

/**
 * Folds a text that follows `indent` characters to the width of the terminal, but breaks no command line. Elsewhere
 * the text stays one line.
 */
function foldError({ errorColumns }: Output, text: string, indent: number): string {
  const columns = errorColumns?.() ?? 0;
  return columns < 40 ? text : fold(text, columns, indent).join('\n').trimStart();
}

interface Terminal {
  readonly isTTY?: boolean;
}

/** Colour on a terminal only, and never under NO_COLOR (no-color.org) or a terminal that has none. */
export function wantsColour(stream: Terminal, env: Readonly<NodeJS.ProcessEnv>): boolean {
  if ((env['NO_COLOR'] ?? '') !== '') return false;
  const forced = env['FORCE_COLOR'];
  if (forced !== undefined) return forced !== '0' && forced !== 'false';
  return stream.isTTY === true && env['TERM'] !== 'dumb';
}

/** Loads chalk only if there is colour. */
export async function loadStyle(colour: boolean): Promise<Style> {
  if (!colour) return plain;
  const { Chalk } = await import('chalk');
  const chalk = new Chalk({ level: 1 });
  // These functions take one argument each: chalk prints all its arguments, and `lines.map(style.dim)` passes three.
  return {
    good: (text) => chalk.green(text),
    caution: (text) => chalk.yellow(text),
    bad: (text) => chalk.red(text),
    dim: (text) => chalk.dim(text),
    bold: (text) => chalk.bold(text),
  };
}
