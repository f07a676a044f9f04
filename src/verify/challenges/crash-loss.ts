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

/**
 * Explains a read of a witness by a crash, if its node had a newer, acknowledged value just before the crash, and has
 * shown only older ones since. Null if that is not so.
 */
export function explainByCrash(run: ChallengeRun, read: Operation): CrashLoss | null {
  if (read.f !== 'read' || read.key === null || !isOk(read)) return null;
  const done = run.operations.filter((operation) => isOk(operation) && operation.key === read.key);
  const findWrite = (shown: Operation): Operation | undefined =>
    done.find((write) => write.f !== 'read' && findValueAfter(write) === findValueAfter(shown));
  const atNode = done.filter(({ node, start }) => node === read.node && start <= read.start);
  for (const { line, fromMs } of [...run.faults, ...run.scriptedFaults]) {
    if (!line.startsWith('kill') || !listHitNodes(line).includes(read.node!)) continue;
    const before = atNode.findLast(({ startMs }) => startMs! < fromMs);
    const lost = before && findWrite(before);
    if (before === undefined || before === read || lost === undefined) continue;
    const isOlder = (shown: Operation): boolean =>
      findValueAfter(shown) === null || precedes(findWrite(shown) ?? lost, lost);
    if (!atNode.slice(atNode.indexOf(before) + 1).every(isOlder)) continue;
    const had = `${read.node} had ${keyIs(read.key, findValueAfter(before)!)} before its crash`;
    const cause =
      read.output === null
        ? `A crash lost a value: ${had}, and lost it`
        : `A node went back to an older value: ${had}, and either lost it or applied older writes over it`;
    return {
      sentence: `${cause}; ${describeOperation(read)} came after the restart.`,
      operations: [before, read],
    };
  }
  return null;
}
