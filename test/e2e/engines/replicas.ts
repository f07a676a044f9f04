/** What replab says about the replicas of a cluster without a leader. */
import { longLimit } from '../../support/limits.ts';
import type { Shell } from '../replab.ts';

interface Versions {
  readonly replicas: readonly { node: string; versions: readonly { value: string | null }[] | null }[];
}

interface Diff {
  readonly nodes: readonly { node: string; differences: readonly { key: string }[] }[];
}

/** The sorted values of a key at each node. Null for a node that does not answer. */
export async function readCopies({ json }: Shell, key: string): Promise<Record<string, string[] | null>> {
  const { replicas } = await json<Versions>('get', '--all', '--', key);
  return Object.fromEntries(
    replicas.map(({ node, versions }) => [
      node,
      versions?.flatMap(({ value }) => value ?? []).toSorted() ?? null,
    ]),
  );
}

/** The exit code of `diff`, and the sorted keys that it lists for each node. */
export async function listDifferences({ say }: Shell): Promise<Record<string, unknown>> {
  const { exit, stdout } = await say(['diff', '--json', '--limit', '10000']);
  const { nodes } = JSON.parse(stdout) as Diff;
  const keys = nodes.map(
    ({ node, differences }) => [node, differences.map(({ key }) => key).toSorted()] as const,
  );
  return { exit, ...Object.fromEntries(keys) };
}

export async function settle({ ok }: Shell, condition: 'suspects' | 'converged'): Promise<void> {
  await ok('wait', condition, '--timeout', longLimit);
}
