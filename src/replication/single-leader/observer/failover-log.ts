/**
 * Lists the automatic failovers of a cluster for `status`, with the times of their three phases: detection, choice and
 * reconfiguration. It reads events, because probes would miss a leader that dies between two rounds.
 *
 * A failover is *unnecessary* if the old leader's process was alive all the time. So one after `pause n1` is unnecessary,
 * and one after `kill n1` is not.
 */
import { diskName, nodeOfDisk, type NodeId } from '../../node-id.ts';
import type { SeenEvent } from '../../events/event.ts';
import { parseEpoch } from '../../log/position.ts';
import type { FailoversView, FailoverView } from './view.ts';

/** Every snapshot has the list, so it must not grow for ever. */
const maxListed = 100;

const noFailovers: FailoversView = { count: 0, unnecessary: 0, list: [] };

export class FailoverLog {
  view = noFailovers;
  /** The running process of each node, and when it started. */
  readonly #processes = new Map<NodeId, { readonly disk: string; readonly sinceMs: number }>();
  /** How long each replica last took to detect its leader's failure. The keys here and below are `NODE SHARD`. */
  readonly #detectionMs = new Map<string, number>();
  /** When each replica stepped down, unless it has led again since. */
  readonly #steppedDownMs = new Map<string, number>();

  note(event: SeenEvent): void {
    const { node, name, fields, tMs } = event;
    if (node === null) return;
    const { shard = 0 } = fields;
    if (name === 'started') this.#processes.set(node, { disk: fields.disk ?? '', sinceMs: tMs });
    else if (name === 'killed' || name === 'exited' || name === 'stopped') this.#processes.delete(node);
    else if (name === 'stepped-down') this.#steppedDownMs.set(`${node} ${shard}`, tMs);
    else if (name === 'promoted') this.#steppedDownMs.delete(`${node} ${shard}`);
    else if (name === 'failover-detected') this.#detectionMs.set(`${node} ${shard}`, fields.ms);
    else if (name === 'failover-chosen') this.#add(node, shard, event);
    else if (name === 'failover-reconfigured') {
      const list = this.view.list.map((failover) =>
        failover.shard === shard && failover.epoch === fields.epoch
          ? { ...failover, reconfigurationMs: fields.ms }
          : failover,
      );
      this.view = { ...this.view, list };
    }
  }

  forget(): void {
    this.view = noFailovers;
  }

  #add(to: NodeId, shard: number, { fields, tMs }: SeenEvent<'failover-chosen'>): void {
    const { disk } = parseEpoch(fields.from)!;
    const from = nodeOfDisk(disk);
    // A leader that is elected again has not been replaced.
    if (from === to) return;
    const detectionMs = this.#detectionMs.get(`${to} ${shard}`) ?? null;
    const choiceMs = fields.ms;

    // The old leader was alive only if its process already ran when it fell silent. A later start means that it died.
    const silentSinceMs = tMs - choiceMs - (detectionMs ?? 0);
    const oldProcess = this.#processes.get(from);
    const wasAlive = oldProcess?.disk === diskName(disk) && oldProcess.sinceMs <= silentSinceMs;

    // If a node has started since the leader stepped down, that leader may have lacked a majority because the node was
    // down. The election was then necessary, although the leader lived.
    const steppedDownMs = this.#steppedDownMs.get(`${from} ${shard}`) ?? Infinity;
    const hasNodeReturned = this.#processes.values().some(({ sinceMs }) => sinceMs > steppedDownMs);
    const isUnnecessary = wasAlive && !hasNodeReturned;

    const failover: FailoverView = {
      shard,
      from,
      to,
      epoch: fields.epoch,
      by: fields.by,
      detectionMs,
      choiceMs,
      reconfigurationMs: null,
      unnecessary: isUnnecessary,
    };
    const { count, unnecessary, list } = this.view;
    this.view = {
      count: count + 1,
      unnecessary: unnecessary + Number(isUnnecessary),
      list: [...list, failover].slice(-maxListed),
    };
  }
}
