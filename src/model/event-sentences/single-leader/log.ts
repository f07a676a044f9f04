import type { logFields } from '../../../replication/events/event-fields.ts';
import { describeBytes } from '../../../lib/size.ts';
import { copyReasons } from '../../../replication/log/copy-reasons.ts';
import { writeKinds } from '../../../replication/log/entry.ts';
import { describeConfig, listNotableSettings } from '../../../replication/single-leader/observer/wording.ts';
import { sayCount, sayEntry, sayIf, sayTime, type EventSentences } from '../sentence.ts';

export const logSentences: EventSentences<keyof typeof logFields> = {
  config: {
    sentence: (who, fields) => {
      const settings = listNotableSettings({ ...fields, at: null }).map((name) => `${name} ${fields[name]}`);
      return `${who} logged the settings: ${settings.join(', ')}`;
    },
    details: describeConfig,
    title: 'new settings',
  },
  // A built-in leader reports its follower, and a Redis replica reports its leader.
  subscribed: {
    sentence: (who, { follower, from, resync }) =>
      resync
        ? `${who} began to stream from ${from ?? 'its leader'} after a ${resync} resync`
        : `${who} began to send ${follower ?? 'a follower'} its log${sayIf(!String(from).endsWith('/0'), ` after ${sayEntry(from)}`)}`,
    title: 'follower connected',
  },
  'entries-refused': (who, { from, why }) => `${who} refused entries from ${from ?? 'the leader'}: ${why}`,
  halted: {
    sentence: (who, { at, reason }) =>
      at === undefined ? `${who} ${reason}` : `${who} halted at ${sayEntry(at)}: ${reason}`,
    details: ({ at, reason }) => `${sayIf(at, `at ${at}: `)}${reason}`,
  },
  skipped: (who, { at, from, reason }) =>
    `${who} skipped ${at ? sayEntry(at) : `a transaction from ${from ?? 'another node'}`}${sayIf(reason, `: ${reason}`)}`,
  // No server rewinds its log itself. `by` is the program that replab has run.
  rewound: (who, { entries, from, by, errant }) => {
    const how = by?.endsWith('dump')
      ? `replab gave ${who} a dump of the leader`
      : `replab ran ${by} on ${who}`;
    const extent =
      entries === undefined ? `to match ${from ?? 'the leader'}` : `by ${sayCount(entries, 'entry')}`;
    return `${by === undefined ? who : `${how}, which`} rewound its log ${extent}${sayIf(errant, `: the errant ${errant}`)}`;
  },
  discarded: {
    sentence: (who, { at, key, entry, acknowledged }) => {
      const write = acknowledged ? 'an acknowledged write' : 'a write';
      if (typeof key === 'string') return `${who} discarded ${write} of ${key || '""'} (${sayEntry(at)})`;
      const isWrite = entry == null || writeKinds.some((kind) => kind === entry);
      return `${who} discarded ${sayEntry(at)}${sayIf(isWrite && acknowledged, `, ${write}`)}`;
    },
    label: ({ key, at }) => `discards ${key ?? at}`,
    loss: ({ key, at }) => `discards ${key ?? at}`,
  },
  'kept-out': (who, { entries }) =>
    entries === 0
      ? `${who} stayed out: ${copyReasons.logGone}`
      : `${who} stayed out with ${sayCount(entries, 'entry')} that the leader lacks`,
  'deleted-absent': (who, { key }) =>
    `${who} was asked to delete ${key ?? 'more keys'}, which it did not have`,
  trimmed: (who, { to }) => `${who} trimmed its log up to ${sayEntry(to)}`,
  'transaction-open': (who, { forMs, sql }) =>
    `${who} held a transaction open${sayIf(forMs, ` for up to ${sayTime(forMs)}`)}: ${sql}`,
  'snapshot-taken': (who, { for: follower, keys, why, locking }) =>
    `${who} took a ${sayIf(locking, 'locking ')}snapshot of ${sayCount(keys, 'key')} for ${follower}: ${why}`,
  'snapshot-progress': (who, { from, bytes, totalBytes }) =>
    `${who} had copied ${describeBytes(bytes)} of ${describeBytes(totalBytes)} from ${from}`,
  'snapshot-installed': (who, { from, keys, bytes, ms, why }) =>
    `${who} installed a snapshot${keys === undefined ? sayIf(bytes, ` of ${describeBytes(bytes ?? 0)}`) : ` of ${sayCount(keys, 'key')}`} from ${from ?? 'its leader'} in ${sayTime(ms)}${sayIf(why, `: ${why}`)}`,
  'snapshot-sent': (who, { for: follower }) => `${who} finished sending its snapshot to ${follower}`,
  'snapshot-abandoned': (who, { for: follower, why }) =>
    `${who} gave up the snapshot for ${follower}: ${why}`,
  'caught-up': (who, { from, entries, ms }) =>
    `${who} caught up with ${from}: ${sayCount(entries, 'entry')} in ${sayTime(ms)}`,
};
