import type { Rng } from '../../src/lib/rng.ts';
import { awaitWrites, runAuditedLoad, type WritesTally } from './audited-load.ts';
import type { SoakShell } from './shell.ts';

/** Every rule that promises anything. With four nodes no two of them ask for the same. */
const syncs = ['1', '2', 'all', 'majority', 'n2'];
const nodes = ['n1', 'n2', 'n3', 'n4'];

export interface PromotionsTally extends WritesTally {
  readonly sync: string;
  readonly promotions: number;
  /** The longest that writes waited for a promotion. */
  readonly longestMs: number;
}

/**
 * Promotes one follower after the other, without force, while clients write unique keys as fast as they can. Then
 * looks for each acknowledged key in the stores.
 */
export async function promoteUnderLoad(
  promotions: number,
  rng: Rng,
  shell: SoakShell,
  onEnd: (tally: PromotionsTally) => void,
): Promise<string[]> {
  const problems: string[] = [];
  for (const sync of syncs) {
    const tally = await promoteWith(sync, promotions, rng.fork(sync), shell);
    onEnd(tally);
    problems.push(...tally.problems.map((problem) => `--sync ${sync}: ${problem}`));
  }
  return problems;
}

async function promoteWith(
  sync: string,
  wanted: number,
  rng: Rng,
  shell: SoakShell,
): Promise<PromotionsTally> {
  const flags = ['--nodes', String(nodes.length), '--sync', sync];
  const plan = { name: `promotions-${sync}`, flags, writers: 8, pauseMs: 0 };
  let promotions = 0;
  let longestMs = 0;
  const writes = await runAuditedLoad(plan, shell, async (client, load) => {
    for (let leader = 'n1'; promotions < wanted; promotions += 1) {
      await awaitWrites(load, rng.between(1, 100));
      const node = rng.pick(nodes.filter((id) => id !== leader));
      const { heldMs } = await client.request('promote', { node, force: false });
      longestMs = Math.max(longestMs, heldMs ?? 0);
      leader = node;
    }
  });
  return { ...writes, sync, promotions, longestMs };
}
