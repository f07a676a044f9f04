/**
 * Recognises when a consistency violation comes from data that a node lost in a crash, so that the verdict names the
 * cause. Example: n1 shows k1=5, is killed and restarted, and then reads k1=3. The verdict says "A node went back to an
 * older value", instead of only "The keys are not linearizable".
 */
import { describeOperation, keyIs } from '../checkers/words.ts';
import { precedes, type Operation } from '../history/operation.ts';
import type { ChallengeRun } from './demand.ts';
import { listHitNodes } from './nemesis.ts';
import { isOk } from './progress.ts';
import { findValueAfter } from './single-values.ts';

interface CrashLoss {
  readonly sentence: string;
  readonly operations: readonly Operation[];
}

/** Null unless the read's node had a newer, acknowledged value just before a crash, and has shown only older ones since. */
export function explainByCrash(run: ChallengeRun, read: Operation): CrashLoss | null {
  if (read.f !== 'read' || read.key === null || !isOk(read)) return null;
  const succeeded = run.operations.filter((operation) => isOk(operation) && operation.key === read.key);
  const atNode = succeeded.filter(({ node, start }) => node === read.node && start <= read.start);
  const findWriteOfValue = (operation: Operation): Operation | undefined =>
    succeeded.find((write) => write.f !== 'read' && findValueAfter(write) === findValueAfter(operation));

  for (const { line: command, fromMs } of [...run.faults, ...run.scriptedFaults]) {
    if (!command.startsWith('kill') || !listHitNodes(command).includes(read.node!)) continue;

    // The node's last operation before the crash shows which write it had.
    const beforeCrash = atNode.findLast(({ startMs }) => startMs! < fromMs);
    if (beforeCrash === undefined || beforeCrash === read) continue;
    const lostWrite = findWriteOfValue(beforeCrash);
    if (lostWrite === undefined) continue;

    const showsOlderValue = (operation: Operation): boolean => {
      if (findValueAfter(operation) === null) return true;
      const write = findWriteOfValue(operation);
      return write !== undefined && precedes(write, lostWrite);
    };
    const sinceCrash = atNode.slice(atNode.indexOf(beforeCrash) + 1);
    if (!sinceCrash.every(showsOlderValue)) continue;

    const had = `${read.node} had ${keyIs(read.key, findValueAfter(beforeCrash)!)} before its crash`;
    const cause =
      read.output === null
        ? `A crash lost a value: ${had}, and lost it`
        : `A node went back to an older value: ${had}, and either lost it or applied older writes over it`;
    return {
      sentence: `${cause}; ${describeOperation(read)} came after the restart.`,
      operations: [beforeCrash, read],
    };
  }
  return null;
}
