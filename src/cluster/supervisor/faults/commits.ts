/**
 * The supervisor's part of traps. A trap is a fault that breaks a client's connection at a chosen commit, so the proxy has to
 * find the commits in the engine's wire protocol. It reports a fired trap, or traffic that it cannot parse, as a notice.
 */
import type { CommitNotice } from '../../../wire/commit-watch.ts';
import { ReplabError } from '../../control/errors/errors.ts';
import { findsCommits, nameEngines } from '../../servers/engine-lists.ts';
import type { EventLog } from '../recording/event-log.ts';
import type { SupervisorKind } from '../supervisor-kind.ts';

/** Throws unless the proxy can find the commits of the engine's clients. */
export function requireWire({ engine, allEngines }: SupervisorKind, cluster: string): void {
  if (findsCommits(engine)) return;
  throw new ReplabError('unsupported', {
    cluster,
    detail: `Traps do not work on ${engine.refusalName ?? engine.name}: replab finds commits only in the protocols of ${nameEngines(allEngines, findsCommits)}`,
    advice: `Hold back all answers of a node instead: \`replab cut -c ${cluster} n1:client\`.`,
  });
}

/** Turns a notice of the proxy into an event of the cluster. */
export function logCommitNotice(events: EventLog, notice: CommitNotice): void {
  if (notice.name === 'unread-traffic')
    events.append(notice.node, 'unread-traffic', {
      reason: notice.reason,
      ...(notice.isBug && { isBug: true }),
    });
  else {
    const { node, id, effect, statement, tables, isDelay } = notice;
    events.append(node, 'trap-fired', {
      id,
      effect,
      statement,
      tables: tables.join(', '),
      ...(isDelay && { isDelay }),
    });
  }
}
