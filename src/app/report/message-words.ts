import type { MessageClass } from '../../replication/message-class.ts';

/** The classes that bring a write to another node. */
export const copyClasses: readonly MessageClass[] = ['append', 'changes', 'store'];

/** The purpose of each class of messages, for readers of a page. */
export const messageMeanings: Readonly<Record<MessageClass, string>> = {
  hello: 'opens a connection',
  heartbeat: 'says that the sender is alive',
  ack: 'says how much of the log the sender has',
  subscribe: 'asks for the log from a position on',
  reject: 'refuses a message, for example from an older epoch',
  append: 'carries new entries of the log',
  store: 'asks a replica to store a version of a key',
  stored: 'confirms that a version is stored',
  fetch: 'asks a replica for its versions of a key',
  fetched: 'answers with the versions of a key',
  forward: 'passes the request of a client on to another node',
  forwarded: 'answers a request that was passed on',
  poll: 'asks before an election what the other nodes know',
  polled: 'answers a poll',
  'ask-vote': 'asks for a vote in an election',
  vote: 'gives or refuses a vote',
  snapshot: 'carries a part of a copy of all data',
  'snapshot-ack': 'confirms a part of a copy',
  hint: 'asks a node to keep a write for a replica that cannot be reached',
  handoff: 'delivers kept writes to their replica',
  repair: 'compares data for anti-entropy',
  repaired: 'carries the data that anti-entropy found missing',
  have: 'says which changes the sender has',
  changes: 'carries changes to another region',
  probe: 'names the number of the next message, so that a lost one is noticed',
  state: 'carries all data to a region that is too far behind',
  prepare: 'asks another region whether a write would conflict',
  prepared: 'answers whether a write would conflict',
};
