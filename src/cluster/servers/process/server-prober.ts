/**
 * Probes one database server for the supervisor: it reads the status within a deadline, and retries settings that have failed.
 *
 * It also adds a *digest*, a hash of all data, by which replicas are compared. A digest is expensive, and belongs to one state
 * of the server, such as a log position. So it is computed only when two probes in a row show the same state:
 *
 *     state in each probe    7    9    9              9             12
 *     digest                 -    -    computed       the same      -
 */
import type { ReplicaStatus } from '../../../replication/protocol.ts';
import type { Endpoint } from '../../state/attachment.ts';
import { quoteServerError } from '../drivers/server-error.ts';
import type { ServerControl, ServerDigest } from '../server.ts';
import { SerialQueue } from '../../../lib/serial-queue.ts';
import { messageOf } from '../../../lib/text.ts';
import { within } from '../../os/poll.ts';

/** A digest may take this share of the time of a server. A slower one is computed less often. */
const digestShare = 0.05;
/** A probe waits this long for a digest. After that, a later probe gets it. */
const digestWaitMs = 150;

export class ServerProber {
  readonly control: ServerControl;
  /** While this is true, probes begin no digest. */
  holdsDigests = false;
  readonly #endpoint: Endpoint;
  readonly #hasDigests: boolean;
  readonly #onFailure: (reason: string) => void;
  #pendingStatus: Promise<ReplicaStatus | null> | null = null;
  #silentSince: number | null = null;
  #probeError: string | null = null;
  #isRefused = false;
  #lastState = '';
  #digest: (ServerDigest & { readonly state: string }) | null = null;
  #pendingDigest: Promise<void> | null = null;
  #digestDueMs = 0;
  readonly #configuring = new SerialQueue();
  #configureFailure: string | null = null;

  constructor(
    control: ServerControl,
    options: { endpoint: Endpoint; hasDigests: boolean; onFailure(reason: string): void },
  ) {
    this.control = control;
    this.#endpoint = options.endpoint;
    this.#hasDigests = options.hasDigests && control.digest !== undefined;
    this.#onFailure = options.onFailure;
  }

  /** When the oldest probe without a reply began. */
  get silentSince(): number | null {
    return this.#silentSince;
  }

  /** The last probe found no listener at the port of the server. */
  get isRefused(): boolean {
    return this.#isRefused;
  }

  get probeError(): string | null {
    return this.#probeError;
  }

  /** Null: no answer within the deadline. The answer to an earlier probe is never used, because it may be old. */
  async probe(deadlineMs: number): Promise<ReplicaStatus | null> {
    const endMs = performance.now() + deadlineMs;
    const left = (): number => endMs - performance.now();
    this.#silentSince ??= performance.now();

    // Only one request for the status runs at a time.
    if (this.#pendingStatus !== null) await within(this.#pendingStatus, left());
    if (this.#pendingStatus !== null) return null;
    const reply = this.#readStatus().finally(() => (this.#pendingStatus = null));
    this.#pendingStatus = reply;
    const status = await within(reply, left());
    if (status === null) return null;

    this.#silentSince = null;
    if (this.#configureFailure !== null) void this.configure();
    return this.#hasDigests ? await this.#addDigest(status, Math.min(digestWaitMs, left())) : status;
  }

  /** Puts the newest settings into force, after earlier ones. False: that has failed, and the next probe tries again. */
  configure(): Promise<boolean> {
    const before = this.#configureFailure;
    this.#configureFailure = null;
    return this.#configuring.run(async () => {
      try {
        await this.control.configure();
        return true;
      } catch (error) {
        this.#configureFailure = messageOf(error);
        if (this.#configureFailure !== before) this.#onFailure(this.#configureFailure);
        return false;
      }
    });
  }

  async #readStatus(): Promise<ReplicaStatus | null> {
    try {
      const status = await this.control.status();
      this.#probeError = null;
      this.#isRefused = false;
      return status;
    } catch (error) {
      this.#probeError = quoteServerError(error, this.#endpoint);
      this.#isRefused = `${(error as NodeJS.ErrnoException).code} ${messageOf(error)}`.includes(
        'ECONNREFUSED',
      );
      return null;
    }
  }

  /**
   * There is no digest while the log and the data differ: a write that waits for followers is only in the log, and an
   * asynchronous commit is at first only in the data.
   */
  async #addDigest(status: ReplicaStatus, waitMs: number): Promise<ReplicaStatus> {
    const state = stateOf(status);
    const isQuiet = state === this.#lastState && status.pending === 0 && !('isAheadOfLog' in status);
    this.#lastState = state;
    if (isQuiet && !this.holdsDigests && this.#pendingDigest === null && this.#isDigestDue(state)) {
      this.#pendingDigest = this.#computeDigest(state).finally(() => (this.#pendingDigest = null));
      await within(this.#pendingDigest, waitMs);
    }

    const known = this.#digest;
    const digest = isQuiet && known?.state === state ? known.value : null;
    // A status without a number of keys gets the one from the last digest.
    const keys = status.keys > 0 ? status.keys : (known?.keys ?? 0);
    const withDigest = { ...status, keys, digest };
    return withDigest;
  }

  /** Data can change without a new position, as by a write that is not logged. So an old digest is computed again too. */
  #isDigestDue(state: string): boolean {
    // A state without a digest gets one up to a second early.
    const earlyMs = this.#digest?.state === state ? 0 : 1000;
    return performance.now() + earlyMs >= this.#digestDueMs;
  }

  async #computeDigest(state: string): Promise<void> {
    const fromMs = performance.now();
    const digest = await this.control.digest!().catch(() => null);
    const after = await this.#readStatus();
    this.#digestDueMs = fromMs + (performance.now() - fromMs) / digestShare;

    // The digest counts only if the state has not changed while it was computed.
    const isValid = digest !== null && after !== null && stateOf(after) === state;
    this.#digest = isValid ? { ...digest, state } : null;
  }
}

/** A text that changes when the server takes or applies a write. */
function stateOf(status: ReplicaStatus): string {
  if ('dataVersion' in status) return JSON.stringify(status.dataVersion);
  return JSON.stringify({ ...status, keys: 0, digest: null });
}
