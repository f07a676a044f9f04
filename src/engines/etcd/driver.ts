/**
 * Runs replab's operations on one connection to etcd, and decides what an error means. "no leader" comes before a write enters
 * the Raft log, so the write is `refused`. After "request timed out", it may still be committed, so its outcome is `unknown`.
 */
import { majorityOf } from '../../replication/quorum.ts';
import { isWrite, type Op, type RefusedCode } from '../../replication/requests/request.ts';
import type {
  Driver,
  DriverContext,
  DriverOutcome,
  EngineContents,
  EngineLogRecord,
  LogRange,
  OpenDriver,
} from '../../cluster/servers/driver.ts';
import { PagePacker } from '../../cluster/servers/drivers/page-packer.ts';
import type { Endpoint } from '../../cluster/state/attachment.ts';
import { ownKeyPrefix } from '../../cluster/servers/attached/attachment.ts';
import {
  EtcdError,
  EtcdGateway,
  isEtcdDenial,
  withEtcdGateway,
  readEtcdPoint,
  type EtcdStatus,
} from './gateway.ts';
import { decodeEtcdText, encodeEtcdText, replabKeyRange, readEtcdPages, watchEtcdChanges } from './keys.ts';
import { runEtcdOperation } from './operations.ts';
import { finishOpening } from '../../cluster/servers/drivers/closing.ts';

/** The server gives these errors before a request enters the log. After any other one, a write may still happen. */
const refusals: readonly (readonly [RegExp, RefusedCode])[] = [
  [/no leader|proposal dropped/, 'no-leader'],
  [/too large|larger than max|too many operations/, 'too-large'],
  [/too many requests/, 'overloaded'],
  [/key is not provided|permission denied|user name is empty|authentication failed/, 'unsupported'],
];

/** The outcome is unknown, because etcd still applies the write that it finds to exceed the quota. */
const noSpace: DriverOutcome = {
  type: 'unknown',
  code: 'turn-failed',
  detail: 'etcd has the alarm NOSPACE: its database has outgrown quota-backend-bytes',
  advice:
    'Free space with `etcdctl compact REVISION` and `etcdctl defrag --cluster`, then run `etcdctl alarm disarm`.',
};

const lackOfQuorum = /leader|timed out|deadline|cancel|stopped|closing|connection|EOF/;

export const openEtcdDriver: OpenDriver = async (endpoint, signal) => {
  const gateway = await EtcdGateway.open(endpoint, signal);
  // The proxy accepts a connection before it knows whether the server does.
  await finishOpening(gateway, signal, () => gateway.call('maintenance/status'));
  return new EtcdDriver(endpoint, gateway);
};

/** The byte 0xff shows as `\xff`. A stored text `\xff` must look different, so it gets one more backslash. */
function showDistinctly(base64 = ''): string {
  const text = decodeEtcdText(base64);
  return /^\\+x[\da-f]+$/.test(text) && encodeEtcdText(text) === base64 ? `\\${text}` : text;
}

class EtcdDriver implements Driver {
  readonly #endpoint: Endpoint;
  readonly #gateway: EtcdGateway;
  readonly #closing = new AbortController();

  constructor(endpoint: Endpoint, gateway: EtcdGateway) {
    this.#endpoint = endpoint;
    this.#gateway = gateway;
  }

  /** A follower passes a write on to its leader, so it does not refuse with `not-leader`. */
  async run(op: Op, { options, members, isLocal }: DriverContext): Promise<DriverOutcome> {
    try {
      const done = await runEtcdOperation(this.#gateway, op, isLocal || options['read-level'] === 'local');
      if (!('header' in done)) return done;
      const copies = isWrite(op) ? majorityOf(members.length) : 1;
      return { type: 'ok', result: done.result, point: readEtcdPoint(done), copies };
    } catch (error) {
      if (!(error instanceof EtcdError)) throw error;

      if (error.message.includes('database space exceeded')) return noSpace;
      const detail = `etcd answers "${error.message}"`;
      const code = refusals.find(([pattern]) => pattern.test(error.message))?.[1];
      if (code !== undefined) return { type: 'refused', code, detail };
      if (!lackOfQuorum.test(error.message))
        return { type: isWrite(op) ? 'unknown' : 'refused', code: 'turn-failed', detail };
      if (!isWrite(op)) return { type: 'refused', code: 'no-quorum', detail };
      return { type: 'unknown', code: /leader/.test(error.message) ? 'stepped-down' : 'not-replicated' };
    }
  }

  async locate(): ReturnType<Driver['locate']> {
    const status = await this.#gateway.call<EtcdStatus>('maintenance/status');
    return { leads: status.leader === status.header.member_id, point: readEtcdPoint(status) };
  }

  /** If the user may not read all keys, this reads only those with replab's prefix, and reports the rest as `unread`. */
  async readContents(): Promise<EngineContents> {
    try {
      return await this.#readRange();
    } catch (error) {
      if (!isEtcdDenial(error)) throw error;
      const keys = (key: string): boolean => !key.startsWith(ownKeyPrefix);
      const rest = { name: `the keys outside \`${ownKeyPrefix}\``, reason: error.message, keys };
      return { ...(await this.#readRange(replabKeyRange)), unread: [rest] };
    }
  }

  async #readRange(range?: typeof replabKeyRange): Promise<EngineContents> {
    const pairs = new PagePacker<readonly [string, string]>();
    let point: EngineContents['point'] = null;
    for await (const page of readEtcdPages(this.#gateway, range)) {
      point ??= readEtcdPoint(page);
      for (const { key, value } of page.kvs ?? []) pairs.add([showDistinctly(key), showDistinctly(value)]);
    }
    return { point, pairs: pairs.finish(), tables: [] };
  }

  async readLog(range: LogRange): Promise<readonly EngineLogRecord[] | string> {
    const end = (await this.locate()).point!.offset;
    try {
      let after = range.after;
      for (;;) {
        const remaining = { ...range, after };
        const found = await withEtcdGateway(this.#endpoint, this.#closing.signal, (gateway) =>
          watchEtcdChanges(gateway, remaining, end),
        );
        if (typeof found !== 'number') return found;
        // A number is the revision of a compaction, which may have removed the changes of that revision too.
        after = found;
      }
    } catch (error) {
      if (error instanceof EtcdError) return `etcd answers "${error.message}".`;
      throw error;
    }
  }

  isOpen(): boolean {
    return this.#gateway.isOpen();
  }

  close(): void {
    this.#closing.abort();
    this.#gateway.close();
  }
}
