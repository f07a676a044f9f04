import { existsSync, rmSync } from 'node:fs';
import { basename, join } from 'node:path';
import { clusterNamePattern } from '../../../../model/spec.ts';
import { readRecord } from '../../../../cluster/state/cluster-record.ts';
import { removeCluster } from '../../../../cluster/state/leftovers.ts';
import { paths, foreignFilesIn } from '../../../../cluster/state/state-dir.ts';
import { whyUnsafe } from '../../../../cluster/state/trust.ts';
import { supervisedDirs } from '../../../../cluster/state/stray-processes.ts';
import type { Check, MachineFinding } from './check.ts';
import { listNames } from '../../../../cluster/recording/files.ts';

/** Finds the unfinished work of commands that were killed, and records that cannot be read. */
export const recordsCheck: Check = {
  title: 'Records',
  look({ root }) {
    const busy = supervisedDirs(root);
    const names = listNames(root);
    const findings = [
      ...names.filter((name) => clusterNamePattern.test(name)).flatMap((name) => ofOthers(join(root, name))),
      ...names.filter((name) => !busy.includes(join(root, name))).flatMap((name) => ofEntry(root, name)),
    ];
    return findings.length > 0 ? findings : [{ level: 'ok', what: 'All records are complete.' }];
  },
};

function ofEntry(root: string, name: string): readonly MachineFinding[] {
  const path = join(root, name);
  if (/^\..*~removed$/.test(name)) return [half(path, 'A removal was not finished')];
  return clusterNamePattern.test(name) ? ofCluster(root, path) : [];
}

function ofOthers(dir: string): readonly MachineFinding[] {
  const unsafe = whyUnsafe(dir);
  return unsafe === null
    ? []
    : [{ level: 'trouble', what: `${dir} cannot be trusted. ${unsafe.detail}.`, fix: unsafe.fix }];
}

function ofCluster(root: string, dir: string): readonly MachineFinding[] {
  if (whyUnsafe(dir) !== null) return [];
  const name = basename(dir);
  const read = readRecord(dir);
  switch (read.type) {
    case 'newer':
      return [
        {
          level: 'trouble',
          what: `${name} was written by a newer replab (${read.schema}).`,
          fix: 'Use that version for it.',
        },
      ];
    case 'foreign':
      return [
        { level: 'note', what: `${dir} does not belong to replab, which does not touch it. ${read.reason}.` },
      ];
    case 'corrupt':
      return [damaged(root, dir, read.reason)];
    case 'missing':
      return foreignFilesIn(dir).length === 0
        ? [{ ...halfMade(dir), remove: () => removeCluster(root, name) }]
        : [{ level: 'note', what: `${dir} does not belong to replab, which does not touch it.` }];
    case 'record':
      return temporaries(dir).map((path) => half(path, 'A write was not finished'));
  }
}

/** The user may still need the data of a cluster whose record is damaged, so `doctor` does not remove them. */
function damaged(root: string, dir: string, reason: string): MachineFinding {
  const name = basename(dir);
  const what = `The record of ${name} cannot be read: ${reason}`;
  return hasData(dir)
    ? {
        level: 'left',
        what: `${what}. The cluster still has data of nodes.`,
        fix: `\`replab down -c ${name}\` removes both.`,
      }
    : { level: 'left', what: `${what}. The cluster has no data.`, remove: () => removeCluster(root, name) };
}

function halfMade(dir: string): MachineFinding {
  return { level: 'left', what: `${dir} is incomplete: its cluster was never started.` };
}

function half(path: string, why: string): MachineFinding {
  return {
    level: 'left',
    what: `${why}: ${path}.`,
    remove: () => rmSync(path, { recursive: true, force: true }),
  };
}

function temporaries(dir: string): readonly string[] {
  const record = join(dir, 'cluster.json.new');
  const saved = paths.saved(dir);
  return [
    ...(existsSync(record) ? [record] : []),
    ...listNames(saved)
      .filter((name) => /\.json\.\d+$/.test(name))
      .map((name) => join(saved, name)),
  ];
}

function hasData(dir: string): boolean {
  return listNames(join(dir, 'nodes')).length > 0;
}
