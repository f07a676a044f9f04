/**
 * Runs one command of the CLI under its time limit, and handles Ctrl-C and other signals. Either aborts the command
 * through an AbortSignal. A command that must undo half-done work declares a grace period for that, its `unwindMs`.
 *
 * For example, `replab up` starts a cluster, and has an `unwindMs` of 5 s. After Ctrl-C it gets up to 5 s to clean up,
 * and then fails with `interrupted`. A second Ctrl-C ends the process at once. With `--timeout 10s` it is aborted after
 * 10 s, gets up to 2 s to clean up, and fails with `timeout`.
 */
import type { AnyInput, Command, Context, CommandResult } from './command.ts';
import { exitCodeOf, ReplabError } from '../../cluster/control/errors/errors.ts';
import { longestTimerMs } from '../../lib/duration.ts';
import { defaultTimeoutMs } from './global-options.ts';
import { advise, formatAdvice } from '../../lib/advice.ts';
import { describeLimit } from '../../cluster/control/errors/facts.ts';
import { within } from '../../cluster/os/poll.ts';

export interface CommandRunOptions {
  readonly command: Command;
  readonly input: AnyInput;
  /** Null: `--timeout` was not given. */
  readonly timeoutMs: number | null;
  /** The name of the cluster, if `-c` gives one. */
  readonly cluster: string | null;
  readonly interrupts: Interrupts;
  context(signal: AbortSignal, timeoutMs: number): Context;
  /** Prints the result. The time limit includes this, because a stream runs while it is printed. */
  finish(result: CommandResult): Promise<void>;
}

/**
 * A command limits its own waits by `--timeout`. The abort from outside is only a backstop, and comes this much later.
 * A command with `unwindMs` is aborted on time instead.
 */
const backstopMs = 500;
/** The longest grace period after a timeout. It is short, because users rely on `--timeout`. */
const unwindAfterTimeoutMs = 2000;

/** Throws the interruption or the timeout, even if the command finishes within its grace period. */
export async function runCommand(options: CommandRunOptions): Promise<void> {
  const { command, input, interrupts } = options;
  const timeoutMs = options.timeoutMs ?? defaultTimeoutMs;
  const abortAfterMs = findAbortAfterMs(options);
  let unwindMs = command.unwindMs ?? 0;

  const aborter = new AbortController();
  const aborted = Promise.withResolvers<never>();
  const abort = ({ code, given: facts }: ReplabError): void => {
    const error = new ReplabError(code, { ...facts, ...effectFacts(options) });
    aborter.abort(error);
    aborted.reject(error);
  };
  const onTimeout = (): void => {
    unwindMs = Math.min(unwindMs, unwindAfterTimeoutMs);
    abort(timeoutError(command.name, timeoutMs));
  };
  const timer = abortAfterMs === null ? undefined : setTimeout(onTimeout, abortAfterMs);
  interrupts.onFirst = abort;

  const runAndPrint = async (): Promise<void> => {
    const result = await command.run(options.context(aborter.signal, timeoutMs), input);
    return options.finish(result);
  };
  const work = runAndPrint();
  try {
    await Promise.race([work, aborted.promise]);
  } catch (error) {
    // The grace period: wait until the aborted command has ended, but at most `unwindMs`.
    if (aborter.signal.aborted) await within(work, unwindMs).catch(() => {});
    throw error;
  } finally {
    clearTimeout(timer);
  }
}

/** The time after which the command is aborted; null for never. */
function findAbortAfterMs({ command, input, timeoutMs: givenMs }: CommandRunOptions): number | null {
  // A command that runs other commands, such as `lab`, passes the limit on to each of them.
  if (command.ofOthers === true) return null;
  if (givenMs === null && command.endless?.(input) === true) return null;

  // The default limit grows by the time that the command was asked to wait, as in `replab lag n2 40s`.
  const limitMs = givenMs ?? defaultTimeoutMs + (command.waitMs?.(input) ?? 0);
  const abortAfterMs = command.unwindMs === undefined ? limitMs + backstopMs : limitMs;
  // A timer cannot run for more than 24 days, but `replab load` can.
  return abortAfterMs > longestTimerMs ? null : abortAfterMs;
}

/**
 * An aborted command may have taken effect. So its error names a command line that shows whether it has (`look`, such
 * as `replab faults` after `replab lag`), and says what continues after the abort (`goesOn`).
 */
function effectFacts({ command, input, cluster }: CommandRunOptions) {
  const check = command.effectCheck?.(input);
  const effect = command.goesOn === undefined ? {} : { goesOn: command.goesOn };
  if (check === undefined) return effect;
  const [name, ...args] = check;
  return {
    command: command.name,
    look: formatAdvice(advise(name, cluster, args)),
    ...effect,
  };
}

function timeoutError(name: string, timeoutMs: number): ReplabError {
  return new ReplabError('timeout', { what: `replab ${name}`, ...describeLimit(timeoutMs) });
}

export interface Interrupts {
  /** Called at the first interruption. */
  onFirst: (error: ReplabError) => void;
  /** Called when nothing reads the output any more, as in `replab events | head`. Without it, the command goes on. */
  onUnread?: (() => void) | undefined;
  /** Lets a command handle all signals itself, for example to forward them. Absent if replab runs as a library. */
  readonly take?: Context['takeSignals'] | undefined;
}

/** Waits for work that only prints. Returns null as soon as nothing reads the output; the work then goes on. */
export async function whileRead<T>(work: Promise<T>, interrupts: Interrupts): Promise<T | null> {
  const unread = Promise.withResolvers<null>();
  interrupts.onUnread = () => unread.resolve(null);
  try {
    return await Promise.race([work, unread.promise]);
  } finally {
    interrupts.onUnread = undefined;
  }
}

export interface CaughtInterrupts extends Interrupts {
  /** Starts to count again, for another command in this process. Its second interruption calls `onSecond`. */
  renew(onSecond: (code: number) => void): void;
  /** The terminal has closed. It can say so several times, so this never counts as the second interruption. */
  hangUp(): void;
}

/**
 * One interruption may arrive several times: a terminal and `timeout` signal the whole process group, and a parent in it,
 * such as npx, passes the signal on. People take longer to press Ctrl-C again.
 */
const repeatedSignalMs = 250;

/** These are caught only while a command has taken the signals, so that it can forward them. */
const otherSignals = ['SIGQUIT', 'SIGUSR1', 'SIGUSR2'] as const;

/** The first SIGINT, SIGTERM or SIGHUP lets the command clean up. A later SIGINT or SIGTERM ends the process. */
export function catchInterrupts(exit: (code: number) => void): CaughtInterrupts {
  let interruptions = 0;
  let last: { readonly signal: NodeJS.Signals; readonly atMs: number } | null = null;
  let onSecond = exit;
  /** The handler of the command that has taken the signals. */
  let commandHandler: ((signal: NodeJS.Signals) => void) | null = null;

  const onSignal = (signal: NodeJS.Signals): void => {
    const atMs = performance.now();
    if (last?.signal === signal && atMs - last.atMs < repeatedSignalMs) return;
    last = { signal, atMs };
    if (commandHandler !== null) return commandHandler(signal);

    const error = new ReplabError(signal === 'SIGINT' ? 'interrupted' : 'terminated');
    interruptions += 1;
    if (interruptions > 1) onSecond(exitCodeOf(error));
    else interrupts.onFirst(error);
  };

  const interrupts: CaughtInterrupts = {
    // Before a command runs there is nothing to clean up.
    onFirst: (error) => exit(exitCodeOf(error)),
    renew(handleSecond) {
      interruptions = 0;
      onSecond = handleSecond;
    },
    hangUp() {
      if (interruptions === 0) onSignal(commandHandler === null ? 'SIGTERM' : 'SIGHUP');
    },
    take(handle) {
      commandHandler = handle;
      for (const signal of otherSignals) process.on(signal, onSignal);
      return () => {
        commandHandler = null;
        for (const signal of otherSignals) process.off(signal, onSignal);
      };
    },
  };

  process.on('SIGINT', () => onSignal('SIGINT'));
  process.on('SIGTERM', () => onSignal('SIGTERM'));
  // A closed terminal must not leave a change half done, such as `replab home --drain`, which blocks writes meanwhile.
  process.on('SIGHUP', () => interrupts.hangUp());
  return interrupts;
}
