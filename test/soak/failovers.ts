import type { Rng } from '../../src/lib/rng.ts';
import { awaitWrites, runAuditedLoad, type WritesTally } from './audited-load.ts';
import type { SoakShell } from './shell.ts';

const plan = {
  name: 'failovers',
  flags: ['--nodes', '3', '--sync', '1', '--failover', 'quorum', '--election-timeout', '400ms'],
  writers: 4,
  pauseMs: 20,
};

/**
 * Each node has a near and a far follower. So at each kill, one follower lacks acknowledged writes, and the election of
 * that follower would lose them.
 */
const delays = { 'n1:n2': 5, 'n2:n3': 5, 'n3:n1': 5, 'n1:n3': 40, 'n2:n1': 40, 'n3:n2': 40 };

/** Kills one leader after the other while clients write. Each starts again when its successor has taken writes. */
export async function killLeadersUnderLoad(
  wanted: number,
  rng: Rng,
  shell: SoakShell,
): Promise<WritesTally & { readonly kills: number }> {
  let kills = 0;
  const writes = await runAuditedLoad(plan, shell, async (client, load) => {
    for (const [link, ms] of Object.entries(delays)) {
      const slow = await shell.run('link', '-c', plan.name, link, '--delay', `${ms}ms`, '--class', 'append');
      if (slow.exit !== 0) throw new Error(`link failed: ${slow.stdout}${slow.stderr}`);
    }
    while (kills < wanted) {
      await awaitWrites(load, rng.between(1, 40));
      const { health } = await client.request('snapshot', { fresh: true });
      const nodes = health.shards[0]!.writers;
      // A busy machine causes additional elections.
      if (nodes.length === 0) continue;
      await client.request('node', { action: 'kill', nodes });
      kills += 1;
      // Each writer may still get one answer of the old leader.
      await awaitWrites(load, plan.writers + 1);
      await client.request('node', { action: 'start', nodes });
    }
  });
  return { ...writes, kills };
}
