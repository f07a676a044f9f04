import { decodeUserText } from '../../../cluster/user-files/read.ts';
import { inputLimits } from '../../../lib/input-limits.ts';
import type { ShellResult } from '../command.ts';
import { exitCodeOf, toReplabError } from '../../../cluster/control/errors/errors.ts';
import { exitCodes } from '../../../cluster/control/errors/exit-codes.ts';
import { makePrivateDir, stateRoot } from '../../../cluster/state/state-dir.ts';
import { isOnFullDisk } from '../../../cluster/os/full-disk.ts';
import { verdictOfExit } from '../obstacle.ts';
import { completeLine } from '../complete/complete-line.ts';
import { execute } from '../execute.ts';
import type { Host } from '../host.ts';
import { type Output, printError } from '../output.ts';
import type { CaughtInterrupts } from '../run.ts';
import { readLine, shellUsageError } from './line.ts';
import { createPrompt } from '../prompt.ts';
import { readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setImmediate as nextTurn, setTimeout as wait } from 'node:timers/promises';
import { joinLines, LineJoiner } from '../join-lines.ts';
import { appendLine } from '../../../cluster/os/append-line.ts';
import { openFile } from '../../../cluster/os/open-file.ts';
import { tryOr } from '../../../lib/try-or.ts';

export interface ShellOptions {
  /** The host of the shell's own command line, with the global options that its lines inherit. */
  readonly host: Host;
  readonly output: Output;
  readonly interrupts: CaughtInterrupts;
}

/** Runs the lines of a terminal or a script in this process. Returns the exit code. */
export async function runShell(asked: ShellResult, options: ShellOptions): Promise<number> {
  const { stdin, stdout } = process;
  return stdin.isTTY && stdout.isTTY ? await runInteractive(asked, options) : await runScript(asked, options);
}

async function runInteractive({ prompt: name }: ShellResult, options: ShellOptions): Promise<number> {
  const { host, interrupts, output } = options;
  const history = openHistory(stateRoot());
  const { cluster } = host.inherited;
  const prompt = createPrompt({
    history: history.lines,
    completer: (line) => completeLine(host.app.commands, line, cluster === undefined ? [] : ['-c', cluster]),
  });
  let ended: number | null = null;
  if (!output.quiet)
    output.err(
      output.style.dim('Tab completes a word, `help` shows the main commands, `exit` leaves the shell.\n'),
    );
  for (const joiner = new LineJoiner(); ended === null;) {
    interrupts.onFirst = (error) => {
      ended = exitCodeOf(error);
      prompt.close();
    };
    const typed = await prompt.ask(joiner.begun === null ? `${name}> ` : '> ');
    if (typed.type === 'end') break;
    if (typed.type === 'cancelled') joiner.reset();
    const whole = typed.type === 'line' ? joiner.add(typed.text) : null;
    if (whole === null) continue;
    const line = await runLine(whole, options);
    history.add(whole);
    if (line.leaves) ended = line.code ?? exitCodes.ok;
    if (line.code === exitCodes.terminated) ended = line.code;
  }
  return ended ?? exitCodes.ok;
}

/** Runs the lines of a script without echo. Returns the exit code of the first line that failed. */
async function runScript({ keepGoing }: ShellResult, options: ShellOptions): Promise<number> {
  const { host, output } = options;
  const script = decodeUserText(await host.stdin(inputLimits.script), 'Standard input');
  let failed: number | null = null;
  const betweenLines = new AbortController();
  for (const { text, last: number } of joinLines(script)) {
    options.interrupts.onFirst = (error) => betweenLines.abort(error);
    // Lines that never wait would keep signals from their handler.
    await nextTurn();
    betweenLines.signal.throwIfAborted();
    const line = await runLine(text, options);
    if (line.leaves) return line.code ?? failed ?? exitCodes.ok;
    if (line.code === null || line.code === exitCodes.ok) continue;
    failed ??= line.code;
    if (!output.quiet && !output.json) output.err(output.style.dim(`line ${number}: exit ${line.code}\n`));
    if (!keepGoing || isInterruption(line.code)) return failed;
  }
  return failed ?? exitCodes.ok;
}

function isInterruption(code: number): boolean {
  return code === exitCodes.interrupted || code === exitCodes.terminated;
}

interface LineResult {
  /** Null: there was nothing to run. */
  readonly code: number | null;
  readonly leaves: boolean;
}

async function runLine(text: string, options: ShellOptions): Promise<LineResult> {
  try {
    const asked = readLine(text);
    if (asked.type === 'nothing') return { code: null, leaves: false };
    if (asked.type === 'exit') return { code: asked.code, leaves: true };
    if (asked.type === 'sleep') return { code: await sleep(asked.ms, options), leaves: false };
    const code = await (asked.negated ? runNegated : runWords)(asked.words, options);
    return { code, leaves: false };
  } catch (thrown) {
    return failLine(thrown, options.output);
  }
}

async function sleep(ms: number, { interrupts }: ShellOptions): Promise<number> {
  const interruption = new AbortController();
  const { signal } = interruption;
  interrupts.renew(() => {});
  interrupts.onFirst = (error) => interruption.abort(error);
  await wait(ms, null, { signal }).catch(() => signal.throwIfAborted());
  return exitCodes.ok;
}

function failLine(thrown: unknown, output: Output): LineResult {
  const error = toReplabError(thrown);
  printError(error, { ...output, calledAs: () => '' });
  return { code: exitCodeOf(error), leaves: false };
}

/** `! COMMAND` succeeds only if the command was tried and failed. Any other error keeps its exit code. */
async function runNegated(words: readonly string[], options: ShellOptions): Promise<number> {
  let document: object | null = null;
  const onDocument = (result: object): void => void (document = result);
  const code = await runWords(words, { ...options, host: { ...options.host, onDocument } });

  const verdict = verdictOfExit(code, true, document);
  if (verdict === 'failed') return exitCodes.violated;
  return verdict === 'passed' && !isInterruption(code) && !isOnFullDisk(stateRoot()) ? exitCodes.ok : code;
}

/** The first Ctrl-C lets the command clean up, the second does not wait for it. */
async function runWords(words: readonly string[], { host, interrupts }: ShellOptions): Promise<number> {
  const abandoned = Promise.withResolvers<number>();
  let isOver = false;
  interrupts.renew((code) => {
    isOver = true;
    abandoned.resolve(code);
  });
  const running = execute(words, {
    ...host,
    out: (said) => isOver || host.out(said),
    err: (said) => isOver || host.err(said),
    interrupts,
    calledAs: (where) => (where === undefined ? '' : (host.calledAs?.(where) ?? 'replab')),
    stdin: () =>
      Promise.reject(shellUsageError('The shell itself reads standard input: use --file instead.')),
    shell: null,
  });
  return await Promise.race([running, abandoned.promise]);
}

/** The number of lines in the history. The file is cut to it when it has twice as many. */
const historyMax = 1000;

export interface TypedHistory {
  /** The newest first, as readline of Node.js expects them. */
  readonly lines: readonly string[];
  /** Ignores lines that begin with a blank, and texts of several lines. */
  add(line: string): void;
}

/**
 * Opens the history of typed lines. Only this user can read the file. If it cannot be written, the shell runs without
 * it.
 */
export function openHistory(root: string): TypedHistory {
  const path = join(root, '.shell-history');
  const old = read(path);
  if (old.length > 2 * historyMax) ignoreErrors(() => rewrite(path, old.slice(-historyMax)));
  const lines = old.slice(-historyMax).toReversed();
  return {
    lines,
    add(line) {
      if (line === '' || /^\s/.test(line) || line.includes('\n') || line === lines[0]) return;
      lines.unshift(line);
      ignoreErrors(() => {
        makePrivateDir(root);
        using file = openFile(path, 'a', 0o600);
        appendLine(file.fd, line);
      });
    },
  };
}

function read(path: string): readonly string[] {
  return tryOr(
    () =>
      readFileSync(path, 'utf8')
        .split('\n')
        .filter((line) => line !== ''),
    [],
  );
}

function rewrite(path: string, lines: readonly string[]): void {
  const temporary = `${path}.${process.pid}`;
  writeFileSync(temporary, `${lines.join('\n')}\n`, { mode: 0o600 });
  renameSync(temporary, path);
}

function ignoreErrors(act: () => void): void {
  try {
    act();
  } catch {
    // The disk may be full or read-only. The lines of this session stay in memory.
  }
}
