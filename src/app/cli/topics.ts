import { readFileSync } from 'node:fs';
import { ownFile } from '../../cluster/control/own-files.ts';
import { findSpelled } from '../../lib/spelling.ts';

/** A page of `docs/`. `replab help NAME` prints it. */
export interface Topic {
  readonly name: string;
  /** The title of its part of the manual. */
  readonly group: string;
  readonly summary: string;
  /** The topics of earlier releases that had its content. */
  readonly formerNames: readonly string[];
  /** Markdown. */
  readonly text: string;
}

type Row = readonly [name: string, summary: string, ...formerNames: string[]];

/** In the order in which a reader needs them. No page has the name of a command, because `help` prefers the command. */
const manual: Readonly<Record<string, readonly Row[]>> = {
  Learn: [
    ['install', 'the ways to install replab, and what it needs'],
    ['by-hand', 'a first cluster: a stale read, two leaders and a lost write'],
    ['watching', 'the live screen and its keys'],
    ['fault-kinds', 'break the network, processes, disks and clocks'],
    ['lost-writes', 'find the writes and rows that a failover has lost'],
    ['workloads', 'many clients at once, and checks of what they saw'],
    ['sessions', 'users who see their own writes'],
    ['regions', 'nodes and clients that are far apart'],
    ['shards', 'keys divided among several leaders'],
    ['log-kinds', 'four kinds of replication log, and change data capture'],
    ['multi-leader', 'a leader in each region, and conflicts'],
    ['leaderless', 'no leader: quorums, siblings, repair and hints', 'quorums'],
    ['reports', 'a run as an HTML page, a slide or a replay', 'pages'],
    ['challenges', 'write your own node, and test it under faults'],
    ['own-nodes', 'the messages of your own node, and a cluster of it'],
    ['exercises', 'solve, write and grade tasks'],
    ['writing-labs', 'write a lab of your own', 'labs'],
  ],
  'Test your program': [
    ['testing', 'start here: from a failing test to its fix'],
    ['drills', 'take your server through the usual failovers'],
    ['running', 'the variables and signals of run, and replab.yaml'],
    ['own-database', 'your schema, data and server settings, and a reset to them', 'server-settings'],
    ['migrations', 'folders of Prisma, Flyway, goose and other tools for migrations'],
    ['failovers', 'test your application while the leader is replaced'],
    ['traps', 'lose a commit of your application, or the reply to it'],
    ['sweeps', 'break each commit of your program, and compare the data'],
    ['stale-reads', 'name the reads of your application that miss its own writes'],
    ['accepting', 'keep known results in a file, so that only new ones fail'],
    ['library', 'clusters in tests of JavaScript and TypeScript'],
  ],
  Engines: [
    ['databases', 'what all real databases share, and what diff compares', 'comparing'],
    ['postgres', 'PostgreSQL: versions, settings and limits'],
    ['redis', 'Redis or Valkey: versions, settings and limits', 'redis-server'],
    ['mysql', 'MySQL: versions, settings, errant transactions and limits'],
    ['mariadb', 'MariaDB: versions, settings and limits'],
    ['etcd', 'etcd: versions, settings and limits'],
    ['couchdb', 'CouchDB: quorums, siblings and offline nodes on a real database'],
    ['redis-clients', 'the built-in nodes: connect any Redis client'],
    ['sql-tables', 'the built-in nodes: your own tables, and the limits of SQL'],
    ['attaching', 'watch and test a database cluster that runs elsewhere'],
  ],
  Reference: [
    ['commands', 'all commands, with one line for each'],
    ['terms', 'the words and signs that replab prints'],
    ['scripts', 'exit codes, JSON and expectations'],
    ['limits', 'the spelling, encodings and limits of all inputs', 'spelling'],
    ['figures', 'measured times, rates and sizes'],
    ['upgrading', 'keep your clusters and scripts across releases'],
    ['contributing', 'change, test and debug replab, or report a bug'],
  ],
};

/** The marks around a table that `npm run docs` writes. A browser hides them, and a terminal would not. */
const generatedMark = /^<!-- [\w-]+:(?:begin|end) -->\n/gm;

export function readTopics(): readonly Topic[] {
  return Object.entries(manual).flatMap(([group, rows]) =>
    rows.map(([name, summary, ...formerNames]) => ({
      name,
      group,
      summary,
      formerNames,
      text: readFileSync(ownFile(`docs/${name}.md`), 'utf8').replaceAll(generatedMark, ''),
    })),
  );
}

/** The topic that has or had this name. */
export function findTopic(word: string): Topic | null {
  return (
    readTopics().find(({ name, formerNames }) => findSpelled(word, [name, ...formerNames]) !== null) ?? null
  );
}
