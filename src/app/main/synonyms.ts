import { findEngineByAlias } from '../../engines/engine-names.ts';
import { findTopic } from '../cli/topics.ts';

/** The names that other programs have for replab's commands. */
const synonyms: Readonly<Record<string, string>> = {
  read: 'get',
  write: 'put',
  delete: 'del',
  remove: 'del',
  rm: 'del',
  list: 'ls',
  ps: 'ls',
  create: 'up',
  destroy: 'down',
  handover: 'switchover',
  stepdown: 'switchover',
  rollback: 'lost',
  add: 'node add',
  join: 'node add',
  settings: 'set',
  config: 'set',
  election: 'help failovers',
  fencing: 'help terms',
  lease: 'help terms',
  snapshot: 'help node',
  'split-brain': 'lab run split-brain',
  consensus: 'up --preset consensus',
  slow: 'link',
  delay: 'link',
  'lose-request': 'trap lose-request',
  'lose-reply': 'trap lose-reply',
  hang: 'trap hang',
  arm: 'trap',
  disarm: 'heal',
  course: 'lab next',
  solve: 'lab solve',
  grade: 'lab grade',
  replay: 'watch --replay',
  wal: 'help log-kinds',
  cdc: 'help log-kinds',
  statement: 'help log-kinds',
  logical: 'help log-kinds',
  trigger: 'help log-kinds',
  halted: 'help log-kinds',
  select: 'sql',
  epoch: 'help terms',
  position: 'help terms',
  glossary: 'help terms',
  quorum: 'help leaderless',
  sibling: 'help leaderless',
  siblings: 'help leaderless',
  'read-repair': 'help leaderless',
  engine: 'engines',
  test: 'run',
  demo: 'init --example orders',
  example: 'init --example orders',
  examples: 'help init',
};

/** The command line that stands for a word of another program, without `replab`. */
export function findSynonym(typed: string): string | null {
  const word = typed.toLowerCase();
  const engine = findEngineByAlias(word);
  if (engine !== null) return `help ${findTopic(engine)?.name ?? 'databases'}`;
  return Object.hasOwn(synonyms, word) ? synonyms[word]! : null;
}
