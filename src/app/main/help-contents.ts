import { readFileSync } from 'node:fs';
import type { HelpContents, Lesson } from '../cli/application.ts';
import { findLabFile, labNames, ownLabs } from '../commands/shared/lab-names.ts';

/** The uses of replab with their main commands, and where the rest is. */
const overview: HelpContents['overview'] = {
  'Break a cluster': [
    ['up, down', 'start or remove a cluster; try --mode or --engine'],
    ['watch, status, diff', 'see leaders, replication lag and divergence'],
    ['put, get, sql, load', 'write and read data, or generate load'],
    ['kill, partition, lag', 'crash a node, split the network, or delay replicas'],
    ['failover, start, heal', 'promote a follower, restart nodes, or remove faults'],
  ],
  'Scripts, labs and CI': [
    ['lab run FILE', 'run a file of these commands on a cluster of its own'],
    ['compare --vary sync=0,1', 'measure what each setting costs, in one table'],
    ['lab next --tour', 'learn replication in a guided tour of about an hour'],
    ['lab list', 'list all labs, to look up a topic'],
    ['challenge', 'write your own node, and test it under faults'],
    ['smoke', 'run a smoke test of all three modes, for CI'],
  ],
  'Test your program': [
    ['init --example orders', 'copy a small server with a failover bug'],
    ['init', 'write a replab.yaml for your own project'],
    ['drill', 'check that your server recovers from failovers'],
    ['run', 'run your tests against a replicated database'],
    ['sweep', 'find duplicate and missing writes'],
  ],
  'More help': [
    ['COMMAND --help', 'examples and main options'],
    ['help COMMAND', 'the full reference of a command'],
    ['help TOPIC', 'a manual page: by-hand, testing, troubleshooting'],
    ['help WORDS', 'search commands, pages and labs: help replica lag'],
    ['help --all', 'all commands, topics, global options and exit codes'],
  ],
};

const groups: HelpContents['groups'] = {
  labs: 'Labs',
  testing: 'Test your program',
  clusters: 'Clusters',
  status: 'Status and logs',
  data: 'Keys and values',
  nodes: 'Nodes',
  network: 'Network faults',
  machine: 'Machine faults',
  leadership: 'Leadership and settings',
  checks: 'Workloads and checks',
  about: 'About replab',
};

export const helpContents: HelpContents = {
  overview,
  groups,
  listLessons: () => labNames(ownLabs()).map(readLesson),
};

function readLesson(name: string): Lesson {
  // The front matter, the steps, the answer keys and the templates are not for the reader.
  const markdown = readFileSync(findLabFile(ownLabs(), name), 'utf8')
    .replaceAll(/^---\n[^]*?\n---\n|```[^]*?```|<!--[^]*?-->/g, '')
    .replaceAll(/\{\{[^]*?\}\}/g, '…');
  return { id: `lab run ${name}`, name, summary: /^# (.+)/m.exec(markdown)?.[1] ?? name, markdown };
}
