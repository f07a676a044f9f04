import { ReplabError, exitCodeOf, toReplabError } from '../../cluster/control/errors/errors.ts';
import { exitCodes } from '../../cluster/control/errors/exit-codes.ts';
import { ownFile } from '../../cluster/os/own-files.ts';
import { mapStack } from '../../cluster/os/source-lines.ts';
import { plain } from '../../lib/style.ts';
import { calledAs, calledElsewhere } from '../cli/called-as.ts';
import type { Host } from '../cli/host.ts';
import { printError, wantsColour } from '../cli/output.ts';
import { createProgress } from '../cli/progress.ts';
import { catchInterrupts } from '../cli/run.ts';
import { fstatSync, writeSync } from 'node:fs';
import { escapeInLines } from '../../lib/controls.ts';
import { tryOr } from '../../lib/try-or.ts';

/**
 * The `replab` command: one command line in a process of its own. A command's own code is loaded only when
 * it is needed.
 */
const argv = process.argv.slice(2);
const out = createSink(process.stdout, onOutputLost);
const err = createSink(process.stderr, (error) => {
  if (!isUnread(error, process.stderr)) isErrorLost = true;
});
const interrupts = catchInterrupts(exit);
/** A write to standard error failed. */
let isErrorLost = false;
/** Closes the screen, if there is one, so that users can read what is printed next. */
let closeScreen = (): void => {};

process.on('uncaughtException', (thrown: unknown) =>
  isLostInput(thrown) ? interrupts.hangUp() : fail(thrown),
);
process.on('unhandledRejection', fail);

/** True if nothing reads the stream any more, because its pipe or terminal is closed. */
function isUnread({ code }: NodeJS.ErrnoException, { isTTY }: NodeJS.WriteStream): boolean {
  return code === 'EPIPE' || (code === 'EIO' && isTTY);
}

/** A read of a closing terminal can fail before SIGHUP arrives. Neither readline nor Ink catches that error. */
function isLostInput(thrown: unknown): boolean {
  const { errored, isTTY } = process.stdin;
  return isTTY && errored !== null && thrown === errored;
}

function onOutputLost(lost: NodeJS.ErrnoException): void {
  if (isUnread(lost, process.stdout)) {
    interrupts.onUnread?.();
    return;
  }
  closeScreen();
  const error = new ReplabError('not-written', { what: 'The result', detail: lost.message });
  printError(error, { json: false, quiet: false, style: plain, rng: null, out, err });
  process.exit(exitCodeOf(error));
}

/** The callback of a write also runs if the write fails, which the event `drain` does not. */
async function drained(): Promise<void> {
  if (process.stdout.writableNeedDrain) await new Promise((resolve) => process.stdout.write('', resolve));
}

/** Runs no command, because shells call it at every tab. Prints no errors. */
async function completeOnly(): Promise<number> {
  const { commands } = await import('./commands.ts');
  const { completeForShell } = await import('../cli/complete/main.ts');
  out(await completeForShell(commands, argv.slice(1)));
  return exitCodes.ok;
}

async function executeLine(): Promise<number> {
  const { replab, runReplab } = await import('./replab.ts');
  const host: Omit<Host, 'app'> = {
    out,
    err,
    drained,
    colour: wantsColour(process.stdout, process.env),
    columns: () => process.stdout.columns,
    errorColumns: () => process.stderr.columns,
    calledAs(where) {
      const started = {
        env: process.env,
        cwd: tryOr(() => process.cwd(), null),
        program: ownFile('bin/replab'),
      };
      return where === undefined ? calledAs(started) : calledElsewhere(started);
    },
    interrupts,
    stdin: async (limit, take) =>
      (await import('../../cluster/user-files/input.ts')).readStandardInput(limit, take),
    progress: (enabled, isSparse) => createProgress(process.stderr, enabled, isSparse),
    onScreenOpen: (close) => (closeScreen = close),
    shell: async (asked, inherited, output) => {
      const { runShell } = await import('../cli/shell/shell.ts');
      return runShell(asked, { host: { ...host, app: replab, inherited }, output, interrupts });
    },
    isOfLab: process.env['REPLAB_IN_LAB'] === '1',
    // In a test under `run`, no person reads what to type next.
    suggests: process.env['REPLAB_PROGRAM'] === undefined,
    findsOptionsFile: true,
    inherited: {},
  };
  return runReplab(argv, host);
}

exit(await (argv[0] === '__complete' ? completeOnly() : executeLine()));

/** Handles errors that no command line caught: they are bugs in replab. */
function fail(thrown: unknown): void {
  closeScreen();
  const error = toReplabError(thrown);
  printError(error, {
    json: argv.includes('--json'),
    quiet: false,
    style: plain,
    rng: null,
    out: (text) => out(escapeInLines(text)),
    err,
  });
  if (process.env['REPLAB_DEBUG'] === '1' && thrown instanceof Error)
    err(escapeInLines(`${mapStack(String(thrown.stack))}\n`));
  exit(exitCodeOf(error));
}

/** Ends the process after all output is written, which a slow pipe can delay. */
function exit(code: number): void {
  process.exitCode = code;
  interrupts.onFirst = (error) => exit(exitCodeOf(error));
  // After a signal, a reader that has stalled must not keep the process.
  if (code === exitCodes.interrupted || code === exitCodes.terminated)
    setTimeout(() => process.exit(code), 2000);
  process.stdout.write('', () =>
    process.stderr.write('', () =>
      process.exit(isErrorLost && code === exitCodes.ok ? exitCodes.internal : code),
    ),
  );
}

/**
 * Writes to standard output or standard error. `onLost` gets the errors of failed writes: `> file` on a full disk
 * must not look like success. Files are written synchronously, because Node.js takes a partial write to a file for a
 * complete one.
 */
function createSink(
  stream: NodeJS.WriteStream & { readonly fd: number },
  onLost: (error: NodeJS.ErrnoException) => void,
): (text: string) => void {
  stream.on('error', onLost);
  if (stream.isTTY || !isFile(stream.fd)) return (text) => void stream.write(text);
  return (text) => {
    try {
      for (let rest = Buffer.from(text); rest.length > 0;) rest = rest.subarray(writeSync(stream.fd, rest));
    } catch (error) {
      onLost(error as NodeJS.ErrnoException);
    }
  };
}

/** True for files, and for devices such as /dev/full: these are written synchronously. */
function isFile(fd: number): boolean {
  const stat = fstatSync(fd);
  return stat.isFile() || stat.isCharacterDevice();
}
