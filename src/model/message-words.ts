import type { MessageClass } from '../replication/messages/message-class.ts';

/**
 * The word of a message without writes on its link, and what its sender does. `$` stands for the receivers. Null: the
 * message's own text says it.
 */
export const messageJobs: Readonly<Record<MessageClass, readonly [word: string, deed: string] | null>> = {
  hello: null,
  append: null,
  store: null,
  fetch: ['read', 'asks $ for the stored versions of keys'],
  fetched: null,
  polled: null,
  'snapshot-ack': null,
  hint: null,
  handoff: null,
  repair: null,
  repaired: null,
  changes: null,
  probe: null,
  prepared: null,
  custom: null,
  heartbeat: ['I lead', 'tells $ that it leads'],
  ack: ['got it', 'confirms the write to $'],
  have: ['got it', 'confirms the write to $'],
  stored: ['got it', 'confirms the write to $'],
  subscribe: ['log?', 'tells $ its last entry, and asks for the rest of the log'],
  reject: ['no', 'refuses a message of $'],
  forward: ['request', 'passes the request on to $'],
  forwarded: ['answer', 'answers the request that $ has passed on'],
  poll: ['pre-vote', 'asks $ in a pre-vote whether it could win'],
  'ask-vote': ['vote?', 'asks $ for a vote'],
  vote: ['vote', 'votes for $'],
  snapshot: ['all data', 'sends $ a copy of all data'],
  state: ['all data', 'sends $ a copy of all data'],
  prepare: ['conflict?', 'asks $ whether the write would conflict'],
};

/** What the sender of a `reject` does, by its reason. */
export const rejections: Readonly<Record<string, string>> = {
  'stale-epoch': 'tells $ that a newer epoch has begun',
  fork: 'tells $ where their logs have forked',
  'needs-snapshot': 'tells $ to copy a snapshot first',
  'log-gone': 'tells $ that its part of the log is gone',
};
