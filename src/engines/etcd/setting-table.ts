/**
 * Every setting of etcd that replab does not leave at its default, with the reason that `replab engines etcd` prints. With
 * `ofNode`, each node computes its own value. `--config` can override a setting unless it is `owned`.
 */
import { join } from 'node:path';
import {
  readNodeConfig,
  setElsewhere,
  sharedReserves,
  sharedSettings,
  sharedUnsafeNames,
  type SettingDefinition,
  type SettingTable,
} from '../../cluster/servers/setting-table.ts';
import { parseDuration } from '../../lib/duration.ts';
import type { ModeOptions } from '../../replication/protocol.ts';
import { findPeerUrl } from './members.ts';
import { nameSecretHost, tokenKeyFile } from './login.ts';
import { nameSocketFile } from './ports.ts';

const readElectionMs = (options: ModeOptions): number =>
  Math.round(parseDuration(options['election-timeout'] ?? '1s')!);
const urlAt = (port: number): string => `http://127.0.0.1:${port}`;
const ofMembers = {
  ofNode: setElsewhere,
  why: 'replab manages the members',
  owned: '--nodes and `replab node add`',
};
const announced = {
  value: '(a port of the proxy)',
  why: 'whoever discovers a member must meet the faults',
  owned: true,
} as const;
const atSocket = {
  why: 'replab relays the ports, and keeps out other users of the machine',
  owned: true,
} as const;
const smallDisk = 'a long load must not fill the disk';
const retention = 'auto-compaction-retention';

export const etcdSettings: readonly SettingDefinition[] = [
  { name: 'data-dir', ...sharedSettings.path, ofNode: ({ dir }) => join(dir, 'data') },
  { name: 'listen-client-urls', ...atSocket, value: `unix://${nameSocketFile('client')}`, owned: '--port' },
  { name: 'listen-peer-urls', ...atSocket, value: `unix://${nameSocketFile('peer')}` },
  { name: 'advertise-client-urls', ...announced, ofNode: ({ linkPort }) => urlAt(linkPort) },
  { name: 'initial-advertise-peer-urls', ...announced, ofNode: (node) => findPeerUrl(node, node.id) },
  { name: 'name', value: '(the node)', ...ofMembers, ofNode: ({ id }) => id },
  { name: 'initial-cluster', value: '(the nodes)', ...ofMembers },
  { name: 'initial-cluster-state', value: '(new or existing)', ...ofMembers },
  { name: 'initial-cluster-token', value: 'replab', ...ofMembers },
  { name: 'enable-grpc-gateway', value: 'true', why: 'replab talks to etcd through it', owned: true },
  {
    name: 'host-whitelist',
    value: '(a secret name)',
    ofNode: ({ endpoint }) => nameSecretHost(endpoint.password!),
    why: 'a web page must not reach the gateway',
    owned: true,
  },
  {
    name: 'auth-token',
    value: `jwt,sign-method=HS256,priv-key=${tokenKeyFile},ttl=8760h`,
    why: 'a member without a majority can check such a token, but cannot renew it',
    owned: true,
  },
  { name: 'bcrypt-cost', value: 4, why: 'a login is fast, and the password is too long to guess' },
  {
    name: 'election-timeout',
    value: readElectionMs,
    why: 'follows --election-timeout',
    owned: '--election-timeout',
  },
  {
    name: 'heartbeat-interval',
    value: (options) => Math.min(100, Math.floor(readElectionMs(options) / 10)),
    why: 'at most a tenth of --election-timeout',
  },
  {
    name: 'pre-vote',
    value: (options) => String(options['pre-vote'] !== 'off'),
    why: 'follows --pre-vote',
    owned: '--pre-vote',
  },
  {
    name: 'strict-reconfig-check',
    value: 'false',
    why: 'the check refuses `node add` for 5 s after each new connection',
  },
  { name: 'max-txn-ops', value: 10_000, why: 'replab reads or deletes many keys in one transaction' },
  { name: 'snapshot-count', value: 10_000, why: smallDisk },
  { name: 'max-snapshots', value: 1, why: smallDisk },
  { name: 'max-wals', value: 1, why: smallDisk },
  {
    name: 'auto-compaction-mode',
    value: 'revision',
    ofNode: (node) => (/\D/.test(readNodeConfig(node)[retention] ?? '') ? 'periodic' : 'revision'),
    why: `${smallDisk}; periodic if the retention is a time`,
  },
  { name: retention, value: 10_000, why: smallDisk },
  { name: 'logger', value: 'zap', why: 'all versions have this logger', owned: true },
  { name: 'log-level', value: 'warn', why: 'the level info prints the secret host name' },
  { name: 'log-outputs', value: 'stderr', why: sharedReserves.log.why, owned: sharedReserves.log.instead },
];

const nanoseconds: Readonly<Record<string, number>> = { ns: 1, us: 1e3, ms: 1e6, s: 1e9, m: 60e9, h: 3600e9 };
const timePart = /([\d.]+)([num]?s|m|h)/g;

/** Turns the text of a flag into the type that the file of etcd needs. A time is a number of nanoseconds there. */
export function toEtcdFileValue(name: string, text: string): unknown {
  if (name === retention || text === '') return text;
  if (name === 'log-outputs') return [text];
  if (/^(?:true|false)$/i.test(text)) return text.toLowerCase() === 'true';
  if (/^-?\d+$/.test(text)) return Number(text);
  if (text.replaceAll(timePart, '') !== '') return text;
  return Math.round(
    [...text.matchAll(timePart)].reduce(
      (sum, [, count, unit]) => sum + Number(count) * nanoseconds[unit!]!,
      0,
    ),
  );
}

export const etcdSettingTable: SettingTable = {
  groups: [{ when: null, rows: etcdSettings }],
  unsafeInLabs: [sharedUnsafeNames],
  reserved: [
    { names: /^config-file$/, why: 'replab must see each setting', instead: 'a list in replab.yaml' },
    { names: /^(?:listen|socket|cipher)-|-file$|cert|tls|-san-|tracing/, ...sharedReserves.listeners },
    { names: /^wal-dir$/, ...sharedReserves.paths },
    { names: /^log-output$|log-rotation/, ...sharedReserves.log },
    { names: /^(?:discovery|proxy|force-new-cluster)/, why: ofMembers.why, instead: ofMembers.owned },
    { names: /^(?:h|help|version)$/, why: 'the server would not serve' },
  ],
  separator: '-',
  // etcd ignores a wrong name in its file, but not in a flag.
  planTrial: ({ server }, settings) => ({
    command: [server, ...Object.entries(settings).map((pair) => `--${pair.join('=')}`), '--version'],
    findRefusal: ({ stdout, stderr }) =>
      stdout.includes('etcd Version') ? undefined : stderr.split('\n')[0],
  }),
};
