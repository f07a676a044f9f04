import { isNodeId, type NodeId } from '../../replication/node-id.ts';
import { formatPosition, parsePosition } from '../../replication/log/position.ts';
import type { Outcome, UnknownCode } from '../../replication/requests/request.ts';

/**
 * Outcomes other than `ok`, which clients get as error replies. The first word says whether the outcome is definite.
 * After `UNKNOWN` the operation may still happen; after any other word, `ERR` included, it did not and will not happen.
 * A node never replies `TRYAGAIN`, `LOADING` or `MOVED`, because clients retry after these on their own.
 *
 *   READONLY n2 is a follower; the leader is n1 at 127.0.0.1:41001
 *   CLUSTERDOWN n2 knows no leader
 *   REFUSED <code> <sentence>
 *   REFUSED unavailable [SUSPECTS <nodes>] <sentence>
 *   REFUSED write-lost <token> <position of the fork> <sentence>
 *   UNKNOWN <code> <position or -> <copies or -> [ON <nodes that have the write>] [CONTEXT <base64url>] <sentence>
 */
export type Failure = Exclude<Outcome, { type: 'ok' }>;

/** The ports at which clients reach the nodes. */
export type ClientPorts = Readonly<Record<NodeId, number>>;

export function formatFailure(failure: Failure, self: NodeId, ports: ClientPorts): string {
  if (failure.type === 'unknown') {
    const at = failure.at === undefined ? '-' : formatPosition(failure.at);
    const { code, copies = '-', holders, result } = failure;
    // A causal context covers all siblings, and an error has no room for them. So it is given only if the write left no
    // other value.
    const hasOthers = result?.kind === 'siblings' && result.values.length > 1;
    const context = hasOthers ? undefined : failure.context;
    const holdersField = holders === undefined ? '' : `ON ${formatHolders(failure)} `;
    // An error reply is one line, which a context need not be.
    const contextField =
      context === undefined ? '' : `CONTEXT ${Buffer.from(context).toString('base64url')} `;
    return `UNKNOWN ${code} ${at} ${copies} ${holdersField}${contextField}it may have happened, or may yet`;
  }
  const { code, leader, detail, lost, suspects } = failure;
  if (code === 'no-leader') return `CLUSTERDOWN ${self} knows no leader`;
  if (code === 'not-leader') return formatRedirect(self, leader ?? null, ports);
  const where = lost === undefined ? '' : `${formatPosition(lost.token)} ${formatPosition(lost.forkedAt)} `;
  const suspected = suspects === undefined ? '' : `SUSPECTS ${suspects.join(',')} `;
  const redirect = code === 'not-home' && leader ? `; ask ${leader} at 127.0.0.1:${ports[leader]}` : '';
  return `REFUSED ${code} ${where}${suspected}${detail ?? sentences[code]}${redirect}`;
}

type Holders = Pick<Extract<Outcome, { type: 'ok' }>, 'holders' | 'standIns'>;

/** `n1,n4:n2`: the natural replica n1, and n4 as a fallback node (a stand-in) for the natural replica n2 (its `home`). */
export function formatHolders({ holders = [], standIns = [] }: Holders): string {
  return [...holders, ...standIns.map(({ node, home }) => `${node}:${home}`)].join(',') || '-';
}

export function parseHolders(text: string): Holders {
  const words = text.split(',');
  const standIns = words
    .map((word) => word.split(':'))
    .flatMap(([node, home]) => (home === undefined ? [] : [{ node: node!, home }]));
  return { holders: words.filter(isNodeId), ...(standIns.length > 0 && { standIns }) };
}

/** The error reply of a node that refuses a command to protect its other clients. */
export function formatOverload({ self }: { readonly self: NodeId }, detail: string): string {
  return formatFailure({ type: 'refused', code: 'overloaded', detail }, self, {});
}

function formatRedirect(self: NodeId, leader: NodeId | null, ports: ClientPorts): string {
  const port = leader === null ? undefined : ports[leader];
  if (leader === null || port === undefined) return `CLUSTERDOWN ${self} knows no leader`;
  // `parseRedirect` takes the leader from these words.
  return `READONLY ${self} is a follower; the leader is ${leader} at 127.0.0.1:${port}`;
}

const sentences = {
  fenced: 'this node has stepped down as the leader',
  'stale-leader': 'this client has seen a later epoch than this node',
  'no-quorum': 'no majority answers this node, so its lease has lapsed',
  copying: 'this node has no data until it has copied them from the leader',
  rewinding: 'this node may have entries that the leader lacks, and has not compared logs yet',
  stopped: 'this node has halted, and applies no more entries',
  'node-stopping': 'this node is stopping',
  'turn-failed': 'this node could not write to its store, and rolled back',
  'not-an-integer': 'value is not an integer or out of range',
  overflow: 'increment or decrement would overflow',
  'too-large': 'a key, a value or the entry is larger than the store allows',
  unsupported: 'this replication mode does not support the operation',
  'sql-error': 'SQLite has refused the statement',
  'sql-not-allowed': 'this node does not run the statement',
  'sql-time-limit': 'this node has ended the statement at its time limit',
  behind: 'this node does not yet have the entries that the client has seen',
  'write-lost': "this node's log has other entries in place of those that the client has seen",
  'cross-shard': 'the keys are in different shards; a tag as in cart:{alice} keeps keys together',
  unavailable: 'too few replicas of the key can be reached',
  'bad-quorum': 'the request asks for replicas that the key does not have',
  'too-many-siblings': 'the key has too many versions; read it, then write it with what was read',
  conflict: 'the write would conflict with one in another region',
  'not-confirmed': 'not all regions have confirmed the write',
  'not-home': 'another region takes the writes of the key',
  'bad-edit': 'the edit does not fit the value of the key',
  'clock-behind': 'the write would lose by the wall clock',
  'wrong-type': 'the value is not a string',
  overloaded: 'the clients of this node have reached one of its limits',
  'program-refused': 'the program has refused the request',
} as const satisfies Record<
  Exclude<Extract<Outcome, { type: 'refused' }>['code'], 'no-leader' | 'not-leader'>,
  string
>;

const unknownCodes: Readonly<Record<UnknownCode, true>> = {
  'not-replicated': true,
  'stepped-down': true,
  recovered: true,
  'turn-failed': true,
  'node-stopping': true,
  'partly-done': true,
  'program-unsure': true,
  'program-mistake': true,
};

export interface ParsedFailure {
  readonly failure: Failure;
  /** The port on 127.0.0.1 at which clients reach the leader that the failure names. */
  readonly leaderPort: number | null;
}

/**
 * Reads an error reply of a node's client port. A code that this version does not know is read as `unsupported` or, if
 * the outcome is unknown, as `recovered`, which says no more than that.
 */
export function parseFailure(text: string): ParsedFailure {
  switch (text.split(' ', 1)[0]) {
    case 'READONLY':
      return parseRedirect(text);
    case 'CLUSTERDOWN':
      return noLeader;
    case 'REFUSED':
      return { failure: parseRefusal(text), leaderPort: null };
    case 'UNKNOWN':
      return { failure: parseUnknown(text), leaderPort: null };
    default:
      // The node did not understand the command, and did not execute it.
      return { failure: { type: 'refused', code: 'unsupported', detail: text }, leaderPort: null };
  }
}

const noLeader: ParsedFailure = { failure: { type: 'refused', code: 'no-leader' }, leaderPort: null };

function parseRedirect(text: string): ParsedFailure {
  const match = / the leader is (n\d+) at 127\.0\.0\.1:(\d+)$/.exec(text);
  if (match === null) return noLeader;
  return {
    failure: { type: 'refused', code: 'not-leader', leader: match[1]! },
    leaderPort: Number(match[2]),
  };
}

function parseRefusal(text: string): Failure {
  const [, code = '', first = '', second = ''] = text.split(' ');
  const token = parsePosition(first);
  const forkedAt = parsePosition(second);
  if (code === 'write-lost' && token !== null && forkedAt !== null)
    return { type: 'refused', code, lost: { token, forkedAt } };
  const words = text.split(' ').slice(2);
  const suspects = takeOption(words, 'SUSPECTS')?.split(',').filter(isNodeId);
  return {
    type: 'refused',
    code: isIn(sentences, code) ? code : 'unsupported',
    detail: words.join(' '),
    ...(suspects && { suspects }),
  };
}

function parseUnknown(text: string): Failure {
  const [, code = '', position = '', copies = '', ...rest] = text.split(' ');
  const at = parsePosition(position);
  const holders = takeOption(rest, 'ON');
  const context = takeOption(rest, 'CONTEXT');
  return {
    type: 'unknown',
    code: isIn(unknownCodes, code) ? code : 'recovered',
    ...(at === null ? {} : { at }),
    ...(/^\d+$/.test(copies) ? { copies: Number(copies) } : {}),
    ...(holders === null ? {} : parseHolders(holders)),
    ...(context === null ? {} : { context: Buffer.from(context, 'base64url').toString() }),
  };
}

/** Removes `name value` from the start of `words`, and returns the value. */
function takeOption(words: string[], name: string): string | null {
  return words[0] === name && words.length > 1 ? words.splice(0, 2)[1]! : null;
}

function isIn<K extends string>(codes: Readonly<Record<K, unknown>>, code: string): code is K {
  return Object.hasOwn(codes, code);
}
