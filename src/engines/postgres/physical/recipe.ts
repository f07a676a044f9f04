/**
 * Prepares the disk of a PostgreSQL node for each start, under streaming replication. `source` is the node to follow.
 *
 *     without a source, empty disk      `initdb`: it is the first primary
 *     with a source, empty disk         a copy of the source
 *     with a source, a former primary   pg_rewind, or a new copy if that tool is missing, fails or was killed
 */
import { existsSync } from 'node:fs';
import type { NodeId } from '../../../replication/node-id.ts';
import type { ServerNode, ServerRecipe } from '../../../cluster/servers/server.ts';
import type { LeaderControl } from '../../../cluster/servers/leader-control.ts';
import { writePgConfig } from '../config.ts';
import { buildPgCommand, hasPgData, initPgData, writePgFile } from '../data-dir.ts';
import { cleanUpPostgres } from '../clean-up.ts';
import { PhysicalControl } from './control.ts';
import { copyPgSource } from './copy.ts';
import { awaitFirstCopy, giveFirstCopies } from './first-copy.ts';
import { rewindPgData } from './rewind.ts';
import {
  listPhysicalSettings,
  locateStandbySignal,
  readStandbyPlan,
  writeStandbyPlan,
  type StandbyPlan,
} from './settings.ts';
import { forgetUnusedTimelines } from './timelines.ts';

export const physicalRecipe: ServerRecipe<LeaderControl> = {
  refusesRoot: true,
  stopSignal: 'SIGINT',
  async prepare(node) {
    await cleanUpPostgres(node.dir);
    const plan = readStandbyPlan(node.dir);
    const source = node.source ?? (node.leads ? null : plan.source);
    writePgConfig(node, listPhysicalSettings(node, source));

    if (source !== null) await prepareStandby(node, source, plan);
    else if (!hasPgData(node.dir)) {
      if (plan.source !== null) throw new Error(`its copy of the data of ${plan.source} is not complete`);
      await initPgData(node);
      await giveFirstCopies(node);
    } else writeStandbyPlan(node.dir, { source: null, repair: null });

    if (existsSync(locateStandbySignal(node.dir))) forgetUnusedTimelines(node.dir);
    return { server: buildPgCommand(node) };
  },
  control: (node) => new PhysicalControl(node),
  cleanUp: cleanUpPostgres,
};

/** A node that cannot reach its source starts unrepaired. The supervisor sees if its log has forked, and restarts it later. */
async function prepareStandby(node: ServerNode, source: NodeId, plan: StandbyPlan): Promise<void> {
  const wasPrimary = !existsSync(locateStandbySignal(node.dir));
  const mayDiscard = node.readSetting().options['rejoin'] !== 'refuse';
  const repair = plan.repair ?? (wasPrimary && mayDiscard ? 'rewind' : null);
  // The plan is stored first, so that the next start resumes it after a kill.
  writeStandbyPlan(node.dir, { source, repair, why: plan.why });

  if (!hasPgData(node.dir)) {
    if (node.isFirstStart) await awaitFirstCopy(node, source);
    if (!hasPgData(node.dir)) await copyPgSource(node, source, plan.why ?? 'empty');
  } else if (repair !== null && node.reaches(source)) {
    const isRewound = repair === 'rewind' && (await rewindPgData(node, source));
    if (!isRewound) await copyPgSource(node, source, plan.why ?? 'forked');
  }

  writePgFile(node.dir, locateStandbySignal(node.dir), '');
  writeStandbyPlan(node.dir, { source, repair: null });
}
