import { greetClusters, type ClusterSummary } from '../../../../cluster/state/attach.ts';
import { readRecord } from '../../../../cluster/state/cluster-record.ts';
import { isAlive } from '../../../../cluster/os/process-identity.ts';
import { keepCluster, processesOf } from '../../../../cluster/state/leftovers.ts';
import { findOtherVersion } from '../../../../cluster/state/same-version.ts';
import { count } from '../../../../lib/text.ts';
import type { Check, MachineFinding } from './check.ts';

/** Finds clusters and their states. The check `records` reports damaged records. */
export const clustersCheck: Check = {
  title: 'Clusters',
  async look({ root }) {
    const all = (await greetClusters(root)).filter(({ state }) => state !== 'unreadable');
    if (all.length === 0) return [{ level: 'ok', what: 'There are no clusters outside of labs.' }];
    return all.map((one) => clusterFinding(root, one));
  },
};

function clusterFinding(root: string, summary: ClusterSummary): MachineFinding {
  const { name, state, pid } = summary;
  switch (state) {
    case 'kept':
      return { level: 'ok', ...keptCluster(name) };
    case 'gone':
      return goneFinding(root, summary);
    case 'unresponsive':
      return {
        level: 'trouble',
        what: `${name} does not answer: its supervisor (pid ${pid}) is alive, but stopped or busy.`,
        fix: `If it still does not answer later, \`replab down -c ${name}\` ends it by force, and \`replab down -c ${name} --keep\` keeps its data.`,
        up: name,
      };
    default:
      return runningFinding(summary);
  }
}

function runningFinding({ name, state, spec, dir }: ClusterSummary): MachineFinding {
  const read = readRecord(dir);
  const record = read.type === 'record' ? read.record : null;

  const otherVersion = record && findOtherVersion(record);
  if (otherVersion !== null)
    return {
      level: 'trouble',
      what: `${name} runs replab ${otherVersion}, so this version can only take it down.`,
      fix: `\`replab down --keep -c ${name}\`, then \`replab up -c ${name}\` starts it again with its data.`,
      up: name,
    };

  const loadCount = (record?.loads ?? []).filter(isAlive).length;
  const loads = loadCount === 0 ? '' : ` and ${count(loadCount, 'load')}`;
  return {
    level: 'running',
    what: `${name} is ${state}, with ${count(spec?.nodes.length ?? 0, 'node')}${loads}.`,
    fix: `\`replab down -c ${name}\` ends it.`,
    up: name,
  };
}

function keptCluster(name: string): { readonly what: string; readonly fix: string } {
  return {
    what: `${name} is down and its data are kept.`,
    fix: `\`replab up -c ${name}\` starts it again, \`replab down -c ${name}\` removes it.`,
  };
}

function goneFinding(root: string, { name, dir }: ClusterSummary): MachineFinding {
  const read = readRecord(dir);
  const left = read.type === 'record' ? processesOf(read.record).length : 0;
  return {
    level: 'left',
    what: `The supervisor of ${name} does not run any more${left === 0 ? '' : `, and ${count(left, 'process')} ${left === 1 ? 'is' : 'are'} left`}. The data of the cluster are kept.`,
    fix: keptCluster(name).fix,
    // This keeps the data, as `down --keep` does.
    remove: async () => void (await keepCluster(root, name)),
    kept: keptCluster(name),
  };
}
