import { anyNodeKv, leaderKv, linKv, quorumKv, sessionKv } from './keys.ts';
import type { MessageWorkload } from './message-workload.ts';
import { broadcast, gCounter, gSet, pnCounter } from './objects.ts';
import { echo, uniqueIds } from './stateless.ts';
import { txnListAppend, txnRwRegister } from './transactions.ts';

/** The workloads of Maelstrom, except kafka. */
export const maelstromWorkloads: readonly MessageWorkload[] = [
  echo,
  uniqueIds,
  broadcast,
  gSet,
  gCounter,
  pnCounter,
  linKv,
  txnRwRegister,
  txnListAppend,
];

/** These are not Maelstrom's. They serve replab's own challenges (`challenges/course.ts`). */
const chapterWorkloads: readonly MessageWorkload[] = [anyNodeKv, leaderKv, sessionKv, quorumKv];

export function findMessageWorkload(name: string): MessageWorkload | null {
  return [...maelstromWorkloads, ...chapterWorkloads].find((workload) => workload.name === name) ?? null;
}
