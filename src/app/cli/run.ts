import type { AnyInput, Command, Context, CommandResult } from '../commands/command.ts';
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
  /** The value of `-c`. */
  readonly cluster: string | null;
  readonly interrupts: Interrupts;
  context(signal: AbortSignal, timeoutMs: number): Context;
  /** Prints the result. The time limit includes this, because a stream runs while it is printed. */
  finish(result: CommandResult, signal: AbortSignal): Promise<void>;
}

/**
 * Commands limit their own waits by `--timeout`, and this much later the whole command is aborted. A command that can
 * undo its work (`unwindMs`) is aborted on time instead.
 */
const backstopMs = 500;
/** The longest time to undo work after a timeout. It is short, because `--timeout` is a promise. */
const unwindAfterTimeoutMs = 2000;

/**
 * Runs a command until it ends, its time is up, or the user interrupts it. A command that has to undo its work, such
 * as `up`, then gets its `unwindMs`, and after a timeout at most two seconds. It still throws the interruption or the
 * timeout.
 */
export async function runCommand(options: CommandRunOptions): Promise<void> {
  const { command, input, interrupts } = options;
  const timeoutMs = options.timeoutMs ?? defaultTimeoutMs;
  const aborter = new AbortController();
  const wholeMs =
    command.ofOthers === true || (options.timeoutMs === null && command.endless?.(input) === true)
      ? null
      : timeoutMs +
        (options.timeoutMs === null ? (command.waitMs?.(input) ?? 0) : 0) +
        (command.unwindMs === undefined ? backstopMs : 0);
  const ended = Promise.withResolvers<never>();
  const end = ({ code, given }: ReplabError): void => {
    const error = new ReplabError(code, { ...given, ...effectFacts(options) });
    aborter.abort(error);
    ended.reject(error);
  };
  let unwindMs = command.unwindMs ?? 0;
  const onLate = (): void => {
    unwindMs = Math.min(unwindMs, unwindAfterTimeoutMs);
    end(timeoutError(command.name, timeoutMs));
  };
  // A timer cannot run for more than 24 days, but a load can.
  const timer = wholeMs === null || wholeMs > longestTimerMs ? undefined : setTimeout(onLate, wholeMs);
  interrupts.onFirst = end;
  const work = (async () =>
    options.finish(await command.run(options.context(aborter.signal, timeoutMs), input), aborter.signal))();
  try {
    await Promise.race([work, ended.promise]);
  } catch (error) {
    if (aborter.signal.aborted) await within(work, unwindMs).catch(() => {});
    throw error;
  } finally {
    clearTimeout(timer);
  }
}

/** The command line that shows whether an aborted command took effect. */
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
  onFirst: (error: ReplabError) => void;
  /** Called when nothing reads the output any more, as in `replab events | head`. Without it, the command goes on. */
  onUnread?: (() => void) | undefined;
  /** Absent if the signals of the process are not replab's, as in the library. */
  readonly take?: Context['takeSignals'] | undefined;
}

/** Waits for work that only prints. Null: nothing reads the output any more, and the work goes on. */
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

/** replab catches these only to pass them on. */
const otherSignals = ['SIGQUIT', 'SIGUSR1', 'SIGUSR2'] as const;

/** The first SIGINT, SIGTERM or SIGHUP lets the command clean up. A later SIGINT or SIGTERM ends the process. */
export function catchInterrupts(exit: (code: number) => void): CaughtInterrupts {
  let count = 0;
  let last: { readonly signal: NodeJS.Signals; readonly atMs: number } | null = null;
  let second = exit;
  let taker: ((signal: NodeJS.Signals) => void) | null = null;
  const interrupts: CaughtInterrupts = {
    // Before a command runs there is nothing to clean up.
    onFirst: (error) => exit(exitCodeOf(error)),
    renew(onSecond) {
      count = 0;
      second = onSecond;
    },
    hangUp() {
      if (count === 0) caught(taker === null ? 'SIGTERM' : 'SIGHUP');
    },
    take(handle) {
      taker = handle;
      for (const signal of otherSignals) process.on(signal, caught);
      return () => {
        taker = null;
        for (const signal of otherSignals) process.off(signal, caught);
      };
    },
  };
  const caught = (signal: NodeJS.Signals): void => {
    const atMs = performance.now();
    if (last?.signal === signal && atMs - last.atMs < repeatedSignalMs) return;
    last = { signal, atMs };
    if (taker !== null) return taker(signal);
    const error = new ReplabError(signal === 'SIGINT' ? 'interrupted' : 'terminated');
    count += 1;
    if (count > 1) second(exitCodeOf(error));
    else interrupts.onFirst(error);
  };
  process.on('SIGINT', () => caught('SIGINT'));
  process.on('SIGTERM', () => caught('SIGTERM'));
  // A closed terminal must not leave a change half done, such as the drain of a home.
  process.on('SIGHUP', () => interrupts.hangUp());
  return interrupts;
}
