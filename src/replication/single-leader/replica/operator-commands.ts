/**
 * Carries out the commands that the supervisor sends to one replica, such as `promote`, `set` and `skip`.
 *
 * A switchover from n1 to n2 is three of them. n1 gets `hold-writes`, and replies with the end of its log. Once n2 has
 * caught up, n1 gets `promise`: it accepts the epoch of n2, which ends its own. Then n2 gets `promote`, and leads.
 */
import { unreachable } from '../../../lib/assert.ts';
import { nodeOfDisk, type DiskId, type NodeId } from '../../node-id.ts';
import {
  compareEpochs,
  formatEpoch,
  formatPosition,
  samePosition,
  type Epoch,
  type Position,
} from '../../log/position.ts';
import type { ModeOptions, OperatorCommand } from '../../protocol.ts';
import { unsupported, type Outcome, type RequestId } from '../../requests/request.ts';
import type { Candidacy } from './candidacy.ts';
import type { Core } from './core.ts';
import { fullMembersOf, withJoining, withVoters, type Membership } from '../membership.ts';
import type { RoleGate } from './role-gate.ts';
import type { Roles } from './roles.ts';
import { formatSettings, parseSettings } from '../settings.ts';

export interface ReplicaParts {
  readonly core: Core;
  readonly roles: Roles;
  readonly gate: RoleGate;
  readonly candidate: Candidacy;
}

/** Carries out a command of the supervisor. Null: the answer comes later. */
export function runOperatorCommand(
  parts: ReplicaParts,
  id: RequestId,
  command: OperatorCommand,
): Outcome | null {
  switch (command.kind) {
    case 'promote':
      return promote(parts, id, command);
    case 'set':
      return changeSettings(parts, command.settings);
    case 'hold-writes':
      return holdWrites(parts, command.forMs);
    case 'promise':
      return promise(parts, command.epoch, command.at);
    case 'skip':
      return skipEntry(parts);
    case 'members':
      parts.core.wantMembers(command.nodes);
      parts.roles.leader?.changeMembers();
      return okAt(parts.core.store.log.last());
    case 'configure':
    case 'repair':
      return unsupported('in this mode, replicas get settings and data from the log');
    default:
      return unreachable(command);
  }
}

function changeSettings({ core, roles }: ReplicaParts, changes: ModeOptions): Outcome {
  if (roles.leader === null) return notLeader(roles);
  const settings = parseSettings(
    { ...core.options, ...formatSettings(core.settings), ...changes },
    core.fullMembers,
  );
  return typeof settings === 'string' ? unsupported(settings) : okAt(roles.leader.changeSettings(settings));
}

/** Only a single entry that failed can be skipped, and none with pages, because later pages depend on them. */
function skipEntry({ core, roles }: ReplicaParts): Outcome {
  const { follower, stopped } = roles;
  const entry = follower?.halt?.cause === 'misfit' ? core.failedEntry : null;
  if (follower === null || stopped === null) return unsupported('it has not halted');
  if (entry === null) return unsupported(`no single entry is the cause: it has ${stopped}`);
  follower.skip(entry);
  return okAt(entry.at);
}

function holdWrites({ core, roles, gate }: ReplicaParts, forMs: number): Outcome {
  if (roles.leader === null) return notLeader(roles);
  const at = core.store.log.last();
  if (forMs > 0) {
    if (gate.held.epoch === null) core.trace('writes-held', { at: formatPosition(at), forMs });
    gate.held.begin(roles.leader.epoch, forMs);
  } else if (gate.held.epoch !== null) gate.serveHeld();
  return okAt(at);
}

/**
 * The replica promises to follow no epoch below `epoch`. A leader refuses, and goes on leading, if its log has grown beyond
 * `at`, or if its time for holding writes back is over.
 */
function promise({ core, roles, gate }: ReplicaParts, epoch: Epoch, at: Position | null): Outcome {
  const { promised, voted, store } = core;
  const last = store.log.last();
  const mayStepDown = at !== null && gate.held.isHolding && samePosition(at, last);
  if (compareEpochs(epoch, voted) < 0 || (roles.leader !== null && !mayStepDown))
    return unsupported(
      `it already knows the epoch ${formatEpoch(voted)}, and its log ends at ${formatPosition(last)}`,
    );
  if (compareEpochs(epoch, promised) > 0)
    roles.follow(epoch, `${nodeOfDisk(epoch.disk)} is to lead ${formatEpoch(epoch)}`);
  return okAt(last);
}

/**
 * Makes this replica the leader of `epoch`. Under quorum failover it must win an election, unless the command names the
 * disks that vote from now on (`imposedVoters`). The first promotion of a cluster does, and so does a forced one.
 */
function promote(
  { core, roles, candidate }: ReplicaParts,
  id: RequestId,
  { epoch, settings: given = {}, imposedVoters }: OperatorCommand & { readonly kind: 'promote' },
): Outcome | null {
  const refusal = findRefusal(core, roles, epoch);
  if (refusal !== null) return unsupported(refusal);

  const usesQuorum = core.settings.failover === 'quorum';
  const membership = membershipAfter(core, imposedVoters);
  const hasNewSettings = Object.keys(given).length > 0;
  // An old `sync` may name a node that is gone. That must not stop a promotion, because only a leader can change it.
  const settings = hasNewSettings
    ? parseSettings({ ...formatSettings(core.settings), ...given }, fullMembersOf(membership))
    : core.settings;
  if (typeof settings === 'string') return unsupported(settings);

  // The new leader appends a config entry if its log has none, or if the settings or the members change.
  const changesMembers = !core.counts(core.disk) || (usesQuorum && imposedVoters !== undefined);
  const needsConfig = core.configIndex === 0 || hasNewSettings || changesMembers;
  const begin = (): Outcome =>
    okAt(roles.beginEpoch(epoch, { config: needsConfig ? { settings, membership } : undefined }));
  if (!usesQuorum || imposedVoters !== undefined)
    return roles.prepareToLead() ? begin() : unsupported(`it has ${roles.stopped}`);

  // Under quorum failover, the reply waits for an election.
  if (!core.counts(core.disk)) return unsupported('its disk does not vote yet');
  const detail = 'it did not get the votes of a majority';
  candidate.standAtOnce(epoch, (hasWon) =>
    core.reply(id, hasWon ? begin() : { type: 'refused', code: 'no-quorum', detail }),
  );
  return null;
}

/**
 * The membership after a promotion. The new leader becomes a full member, even if it was still joining (catching up).
 * A forced promotion also drops the members whose removal this log has missed, because they could keep the leader from
 * ever having a majority. A `sync` that names such a node blocks writes until it is changed.
 */
function membershipAfter(
  { membership, fullMembers, wantedMembers, self, disk }: Core,
  imposedVoters: readonly DiskId[] | undefined,
): Membership {
  const voters = (imposedVoters ?? []).filter((voter) => fullMembers.includes(nodeOfDisk(voter)));
  const stays = (node: NodeId): boolean => imposedVoters === undefined || wantedMembers.includes(node);
  const remaining = {
    ...membership,
    members: membership.members.filter(stays),
    joining: membership.joining.filter(stays),
  };
  return withVoters(withJoining(remaining, self), [...voters, disk]);
}

function findRefusal(
  { disk, promised, voted, hasSubset }: Core,
  { stopped }: Roles,
  epoch: Epoch,
): string | null {
  if (hasSubset) return 'it has only the published tables and columns';
  if (epoch.disk !== disk) return `the epoch ${formatEpoch(epoch)} belongs to another disk`;
  if (compareEpochs(epoch, promised) <= 0 || compareEpochs(epoch, voted) < 0)
    return `it already knows the epoch ${formatEpoch(voted)}`;
  return stopped === null ? null : `it has ${stopped}`;
}

function okAt(at: Position): Outcome {
  return { type: 'ok', at, copies: 1, result: { kind: 'written' } };
}

function notLeader({ follower }: Roles): Outcome {
  return { type: 'refused', code: 'not-leader', leader: follower?.knownLeader ?? null };
}
