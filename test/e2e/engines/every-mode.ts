/** The expectations that the conformance suites of all modes share. */
import { expect } from 'vitest';
import { processStateOf } from '../../../src/cluster/os/process-identity.ts';
import type { Engine } from '../../../src/cluster/servers/kind.ts';
import { until } from '../../support/until.ts';
import type { Shell } from '../replab.ts';
import { listProcessTree, noteFootprint } from './footprint.ts';

export async function expectVerifiedStart(
  { json }: Shell,
  { database }: Engine,
  flags: readonly string[],
): Promise<void> {
  const { verified } = await json<{ verified: { links: number; direct: number | null } }>('up', ...flags);
  // `up` looks for connections past the links only in a program that replab did not write.
  if (database === null) return expect(verified).toBeNull();
  expect(verified.direct).toBe(0);
  expect(verified.links).toBeGreaterThanOrEqual(2);
}

export async function expectCleanDown({ ok, json }: Shell): Promise<void> {
  const { clusters } = await json<{ clusters: { pid: number }[] }>('ls');
  const listLeft = noteFootprint(clusters[0]!.pid);
  expect(listLeft().length).toBeGreaterThan(3);
  await ok('down');
  await until('the end of the supervisor', () => listLeft().length === 0, { show: listLeft });
}

/** Both must reach every process of the node, which is down afterwards. */
export async function expectPauseAndKill({ ok }: Shell, id: string, pid: number): Promise<void> {
  await ok('pause', id);
  expect(new Set(listProcessTree(pid).map(processStateOf))).toEqual(new Set(['paused']));
  await ok('resume', id);
  expect(listProcessTree(pid).map(processStateOf)).not.toContain('paused');
  const listLeft = noteFootprint(pid);
  await ok('kill', id);
  expect(listLeft()).toEqual([]);
}
