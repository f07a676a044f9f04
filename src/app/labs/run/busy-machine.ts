import { availableParallelism, cpus, loadavg } from 'node:os';
import { formatDuration } from '../../../lib/duration.ts';
import { count } from '../../../lib/text.ts';
import { exitCodes } from '../../../cluster/control/errors/exit-codes.ts';
import type { Invoked } from '../../cli/command.ts';
import type { CommandEnding } from '../../cli/obstacle.ts';
import type { CommandLine } from '../lab.ts';
import { keptNames, listCheckedFields } from '../parse/saved-names.ts';
import type { LabVerdict } from '../verdict.ts';

/** How busy the machine was during one command. */
export interface MachineReading {
  /** The load average of the last minute: the number of threads that run or wait to run. */
  readonly load: number;
  readonly cores: number;
  /** The longest time for which a timer of this process was late, without the time that its own thread computed. */
  readonly stallMs: number;
}

/** Begins a measurement, and returns the function that ends it. */
export type MachineMeter = () => () => MachineReading;

/** With this load for each core, a process waits for a core as long as it runs. */
const busyLoad = 2;
/** The shortest timeouts of labs are of this size. */
const busyStallMs = 300;
const resolutionMs = 50;

/** A clock that stands still while this thread computes: commands such as `pbs` delay timers on a quiet machine too. */
function readIdleMs(): number {
  const { user, system } = process.threadCpuUsage();
  return performance.now() - (user + system) / 1000;
}

export const meterMachine: MachineMeter = () => {
  let stallMs = 0;
  let lookedAt = readIdleMs();
  const poll = (): void => {
    const now = readIdleMs();
    stallMs = Math.max(stallMs, now - lookedAt - resolutionMs);
    lookedAt = now;
  };
  const timer = setInterval(poll, resolutionMs).unref();
  return () => {
    clearInterval(timer);
    poll();
    // The load counts all processes of the host, also if a container may use only some of its cores.
    const cores = cpus().length || availableParallelism();
    return { load: loadavg()[0]!, cores, stallMs };
  };
};

/** Errors that the request causes, however fast the machine is. */
const requestError =
  /^(sql-error|sql-not-allowed|not-an-integer|wrong-type|overflow|too-large|cross-shard|unsupported|init-failed|setting.*|bad-.*|cluster-exists)$/;

/** With only these commands and options, a script uses the cluster as one database, and its results involve no race. */
const sequentialCommands = ['up', 'put', 'get', 'del', 'incr', 'cas', 'sql', 'expect'];
const sequentialOptions = ['--save', '--nodes', '--sync', '--engine'];

/** Remembers how busy the machine was during the commands of a run, to tell the reader when a step fails. */
export class BusyWatch {
  /** By the name of the result that the command saved. */
  readonly #ofResults = new Map<string, MachineReading>();
  /** A check mostly looks at the effect of the command before it, so these are the last two. */
  #latest: readonly MachineReading[] = [];

  #isSequential = true;

  record(reading: MachineReading, line: CommandLine): void {
    for (const name of keptNames(line)) this.#ofResults.set(name, reading);
    this.#latest = [...this.#latest.slice(-1), reading];

    const options = line.words.filter((word) => word.startsWith('--'));
    this.#isSequential &&=
      sequentialCommands.includes(line.words[0]!) &&
      options.every((word) => sequentialOptions.includes(word));
  }

  /** False for a result that a quiet machine would give too. Advice to try again would teach people to retry real failures. */
  mayDependOnTime(line: CommandLine, { exit, document }: Invoked): boolean {
    const { error } = (document ?? {}) as CommandEnding;
    if (error !== undefined) return !requestError.test(error.code);
    if (line.words[0] !== 'expect') return !this.#isSequential || exit > exitCodes.violated;

    const fields = listCheckedFields(line);
    if (fields.length === 0) return false;
    const readsCluster = fields.some((name) => name !== 'last' && !this.#ofResults.has(name));
    return readsCluster || !this.#isSequential || /Ms\b|\bcopies\b/.test(line.text);
  }

  /**
   * Says what was measured during the last commands, and during those that saved one of `fields`. Says nothing if the
   * machine was not busy, or if load cannot explain the verdict. A measurement proves no cause, so the text claims none.
   */
  noteOn(verdict: LabVerdict, fields: readonly string[]): { readonly busy?: string } {
    if (verdict !== 'failed' && verdict !== 'inconclusive') return {};
    const readings = [...this.#latest, ...fields.flatMap((name) => this.#ofResults.get(name) ?? [])];
    const loaded = readings.filter((one) => one.load >= busyLoad * one.cores);
    const [worst] = loaded.toSorted((a, b) => b.load - a.load);
    const stallMs = Math.max(0, ...readings.map((one) => one.stallMs));
    const facts = [
      ...(worst === undefined
        ? []
        : [`its load was ${Math.round(worst.load)} on ${count(worst.cores, 'core')}`]),
      ...(stallMs < busyStallMs ? [] : [`replab stood still for ${formatDuration(stallMs)}`]),
    ];
    if (facts.length === 0) return {};
    // Without load, a stall can also come from Ctrl-Z or from a laptop that slept.
    const state = worst === undefined ? 'busy or asleep' : 'busy';
    const busy =
      `This machine was ${state}: ${facts.join(', and ')}. That slows nodes down and fires timeouts. ` +
      'If this step depends on timing, try the lab again when the machine is quieter.';
    return { busy };
  }
}
