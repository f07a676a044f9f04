/**
 * Lists the health problems of a *mesh*: database servers that all take writes, and copy from each other (their *sources*).
 * If n1 cannot apply an insert of n2 because it has the same key, the finding is that n1 has "halted at a transaction from
 * n2", with the advice to run `skip n1`.
 */
import { someOf } from '../../../lib/text.ts';
import type { NodeId } from '../../node-id.ts';
import { listDivergedFindings, type ComparedData } from '../../status/comparisons.ts';
import { listSlotFindings } from '../../status/inactive-slots.ts';
import type { ReportedFinding } from '../../status/observer.ts';
import { findBrokenPaths } from '../observer/findings.ts';
import { compareMesh, type MeshNode, type MeshRound } from './round.ts';
import { encodeAdvice } from '../../../lib/advice.ts';

/** The worst first. */
export function listMeshFindings(round: MeshRound, data: ComparedData): readonly ReportedFinding[] {
  const { answered } = round;
  const { contents, difference } = compareMesh(round);
  const found: ReportedFinding[] = [];
  const outage = 'no node answers';
  if (answered.length === 0)
    found.push({
      level: 'bad',
      node: null,
      text: `${outage}: no write succeeds`,
      topic: 'no-node',
      outage,
      next: null,
    });
  for (const { id, status } of answered) {
    const halted = status.sources.find(({ halt }) => halt !== null);
    if (halted === undefined) continue;
    // One conflict halts several nodes, and all findings are printed on one line, so only the first quotes the engine's
    // error.
    const problem = `halted at a transaction from ${halted.node}`;
    const text = found.length === 0 ? `${problem}: ${halted.halt}` : problem;
    const next = halted.needsSkip === false ? null : encodeAdvice('skip', [id]);
    found.push({
      level: 'bad',
      node: id,
      text,
      brief: `${id} ${problem}`,
      next,
      manualFix: halted.manualFix,
    });
  }

  found.push(...listDivergedFindings(data, contents === 'diverged' ? difference : null));
  for (const { name } of round.regions.filter(({ offline }) => offline)) {
    const next = encodeAdvice('online', [name]);
    found.push({ level: 'caution', node: null, text: `${name} is offline`, next, kind: 'no-path' });
  }
  found.push(...findBrokenPaths(round));
  for (const node of answered) {
    const unheard = listUnheard(node, round);
    if (unheard.length > 0)
      found.push({ level: 'caution', node: node.id, text: `does not hear ${someOf(unheard)}`, next: null });
  }
  return [...found, ...listSlotFindings(answered)];
}

/** The sources that run, and that a node does not hear. A halt explains a silence, so it does not count. */
function listUnheard({ status }: MeshNode, { answered }: MeshRound): readonly NodeId[] {
  return status.sources.flatMap(({ node, isHeard, halt }) =>
    !isHeard && halt === null && answered.some(({ id }) => id === node) ? [node] : [],
  );
}

/** Why the nodes do not all work together yet; null if they do. */
export function findMeshMissing(round: MeshRound): string | null {
  const { members, answered, regions } = round;
  const silent = members.filter((member) => !answered.some(({ id }) => id === member));
  if (silent.length > 0) return `waiting for an answer of ${silent.join(', ')}`;

  // Each online node must be set up to copy from each source that the topology gives it, and must hear that source.
  const online = regions.filter(({ offline }) => !offline);
  for (const node of answered.filter(({ id }) => online.some(({ name }) => name === id))) {
    const unconfigured = online.find(
      ({ name, sendsTo }) =>
        sendsTo.includes(node.id) && !node.status.sources.some((configured) => configured.node === name),
    );
    const source = unconfigured?.name ?? listUnheard(node, round)[0];
    if (source !== undefined) return `waiting for ${node.id} to hear ${source}`;
  }
  return null;
}
