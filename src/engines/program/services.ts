/**
 * The *services* of Maelstrom: stores that a user's program can send requests to, as to a node. They live in the supervisor.
 *
 *     lin-kv    linearizable: a read shows the latest write
 *     seq-kv    sequentially consistent: a read may be stale, but never older than what its sender has seen
 *     lww-kv    two replicas, and the last write wins
 *     lin-tso   gives rising timestamps
 */
import { formatCanonicalJson, formatJson, parseExactJson } from '../../lib/exact-json.ts';
import { hash48 } from '../../lib/hash.ts';
import type { Rng } from '../../lib/rng.ts';
import { errorCodes, type Body } from '../../model/message-body.ts';

/** Answers the request of a sender. */
export type Service = (body: Body, sender: string) => Body;

/** The answer to a request about a key. `wrote` is there if the request gives the key a value. */
interface Step {
  readonly reply: Body;
  readonly wrote?: Stored;
}

/** A value stays text, because as objects it can take twenty times the memory that the limit counts. */
interface Stored {
  readonly json: string;
}

/** `seq-kv` answers from one of this many newest states. */
const keptStates = 32;
const lwwReplicas = 2;

export function createServices(rng: Rng): ReadonlyMap<string, Service> {
  return new Map([
    ['lin-kv', createLinearizable()],
    ['seq-kv', createSequential(rng.fork('seq-kv'))],
    ['lww-kv', createLastWriteWins(rng.fork('lww-kv'))],
    ['lin-tso', createTimestamps()],
  ]);
}

function refuse(code: number, text: string): Step {
  return { reply: { type: 'error', code, text } };
}

function refuseType({ type }: Body): Step {
  return refuse(errorCodes.unsupported, `this service has no request of the type ${formatJson(type)}`);
}

function applyRequest(body: Body, stored: Stored | undefined): Step {
  const missing = refuse(errorCodes.noSuchKey, 'key does not exist');
  switch (body.type) {
    case 'read':
      return stored === undefined
        ? missing
        : { reply: { type: 'read_ok', value: parseExactJson(stored.json) } };
    case 'write':
      return { reply: { type: 'write_ok' }, wrote: { json: formatCanonicalJson(body.value) } };
    case 'cas':
      if (stored === undefined && body.create_if_not_exists !== true) return missing;
      if (stored !== undefined && stored.json !== formatCanonicalJson(body.from))
        return refuse(errorCodes.wrongOldValue, `the value is ${stored.json}`);
      return { reply: { type: 'cas_ok' }, wrote: { json: formatCanonicalJson(body.to) } };
    default:
      return refuseType(body);
  }
}

function createLinearizable(): Service {
  const store = new Map<string, Stored>();
  return (body) => {
    const key = formatCanonicalJson(body.key);
    const { reply, wrote } = applyRequest(body, store.get(key));
    if (wrote !== undefined) store.set(key, wrote);
    return reply;
  };
}

/** States are numbered by their writes. A request that changes nothing sees a random one since its sender's last. */
function createSequential(rng: Rng): Service {
  const store = new Map<string, Stored>();
  /** The latest writes, the oldest first, each with the value that it replaced. */
  const undo: { readonly key: string; readonly before: Stored | undefined }[] = [];
  /** The last state that each sender has seen. It is by a hash of the sender, because a program can put any text into `src`. */
  const seenBy = new Map<number, number>();
  let newest = 0;
  return (body, src) => {
    const key = formatCanonicalJson(body.key);
    const sender = hash48(src);

    // Choose a state, and find the key's value in it: the value that the first later write of the key has replaced.
    const oldest = Math.max(seenBy.get(sender) ?? 0, newest - undo.length);
    const state = oldest + rng.below(newest - oldest + 1);
    const later = undo.slice(undo.length - (newest - state)).find((write) => write.key === key);
    const stored = later === undefined ? store.get(key) : later.before;
    const old = applyRequest(body, stored);
    if (old.wrote === undefined || stored?.json === old.wrote.json) {
      seenBy.set(sender, state);
      return old.reply;
    }

    // The request would change that state, so it runs on the newest one.
    const { reply, wrote } = applyRequest(body, store.get(key));
    if (wrote !== undefined) {
      undo.push({ key, before: store.get(key) });
      if (undo.length === keptStates) undo.shift();
      store.set(key, wrote);
      newest += 1;
    }
    seenBy.set(sender, newest);
    return reply;
  };
}

/** A random replica answers. Before each request, one replica may learn the newer versions of another. */
function createLastWriteWins(rng: Rng): Service {
  interface Version extends Stored {
    readonly timestamp: number;
  }
  const replicas = Array.from({ length: lwwReplicas }, () => ({
    store: new Map<string, Version>(),
    /** The keys whose versions the other replica may lack. */
    unsent: new Set<string>(),
  }));
  let clock = 0;
  return (body) => {
    const [from, to] = [rng.pick(replicas), rng.pick(replicas)];
    for (const key of from === to ? [] : from.unsent) {
      const version = from.store.get(key)!;
      if (version.timestamp > (to.store.get(key)?.timestamp ?? 0)) to.store.set(key, version);
      from.unsent.delete(key);
    }
    const { store, unsent } = rng.pick(replicas);
    const key = formatCanonicalJson(body.key);
    const { reply, wrote } = applyRequest(body, store.get(key));
    if (wrote !== undefined) {
      store.set(key, { ...wrote, timestamp: (clock += 1) });
      unsent.add(key);
    }
    return reply;
  };
}

function createTimestamps(): Service {
  let last = -1;
  return (body) => (body.type === 'ts' ? { type: 'ts_ok', ts: (last += 1) } : refuseType(body).reply);
}
