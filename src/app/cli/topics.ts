import { readFileSync } from 'node:fs';
import { ownFile } from '../../cluster/control/own-files.ts';

/** A page of `docs/`. `replab help NAME` prints it. */
export interface Topic {
  readonly name: string;
  readonly summary: string;
  /** Markdown. */
  readonly text: string;
}

/** In the order in which a reader needs them. No page has the name of a command, because `help` prefers the command. */
const summaries: Readonly<Record<string, string>> = {
  install: 'the ways to install replab, and what it needs',
  'by-hand': 'a first cluster: a stale read, two leaders and a lost write',
  watching: 'the live screen and its keys',
  terms: 'the words and signs that replab prints',
  'fault-kinds': 'break the network, processes, disks and clocks',
  testing: 'test your application: from a failing test to its fix',
  drills: 'take your server through the usual failovers',
  running: 'the variables and signals of run, and replab.yaml',
  failovers: 'test your application while the leader is replaced',
  traps: 'lose a commit of your application, or the reply to it',
  sweeps: 'break each commit of your program, and compare the data',
  'stale-reads': 'name the reads of your application that miss its own writes',
  accepting: 'keep known results in a file, so that only new ones fail',
  workloads: 'many clients at once, and checks of what they saw',
  sessions: 'users who see their own writes',
  regions: 'nodes and clients that are far apart',
  shards: 'keys divided among several leaders',
  'log-kinds': 'SQL, and four ways to replicate it',
  'multi-leader': 'a leader in each region, and conflicts',
  leaderless: 'every node takes writes',
  quorums: 'repair, hints, regions and new nodes without a leader',
  pages: 'a report of a run as one HTML file, and its replay',
  databases: 'real database servers behind the same commands',
  postgres: 'PostgreSQL as the engine: versions, settings and limits',
  'redis-server': 'Redis or Valkey as the engine: versions, settings and limits',
  mariadb: 'MariaDB as the engine: versions, settings and limits',
  etcd: 'etcd as the engine: versions, settings and limits',
  attaching: 'watch and test a database cluster that runs elsewhere',
  comparing: 'what diff compares on each engine, and when it cannot tell',
  redis: 'connect any Redis client to the built-in nodes',
  'own-database': 'your schema and data, and a reset to them',
  'server-settings': 'the settings of a database server, and those that replab changes',
  scripts: 'exit codes, JSON and expectations',
  library: 'clusters in tests of JavaScript and TypeScript',
  exercises: 'solve, write and grade tasks',
  labs: 'write a lab of your own',
  spelling: 'letter case, units, pasted text and control characters',
  commands: 'all commands, with one line for each',
  limits: 'the encodings of files, and the limits of all inputs',
  figures: 'measured times, rates and sizes',
};

/** The marks around a table that `npm run docs` writes. A browser hides them, and a terminal would not. */
const generatedMark = /^<!-- \w+:(?:begin|end) -->\n/gm;

export function readTopics(): readonly Topic[] {
  return Object.entries(summaries).map(([name, summary]) => ({
    name,
    summary,
    text: readFileSync(ownFile(`docs/${name}.md`), 'utf8').replaceAll(generatedMark, ''),
  }));
}
