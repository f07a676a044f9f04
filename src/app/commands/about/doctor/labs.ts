import { labRunsDir, stateOfRun } from '../../../../cluster/state/lab-cluster.ts';
import { listLabDirs, removeLabDir } from '../../../../cluster/state/lab-dirs.ts';
import { listClusters } from '../../../../cluster/state/state-dir.ts';
import { count } from '../../../../lib/text.ts';
import type { Check, MachineFinding } from './check.ts';

/** Finds the runs of labs. Each run has its own directory, which contains a state directory for its cluster. */
export const labsCheck: Check = {
  title: 'Runs of labs',
  look({ root }) {
    const runDirs = listLabDirs(root);
    const kept = runDirs.filter(({ state }) => state === 'kept').length;
    const running = runDirs.filter(({ state }) => state === 'running').length;
    const findings: readonly MachineFinding[] = [
      ...runDirs.filter(({ state }) => state === 'left').map(({ dir }) => leftFinding(dir)),
      ...(running === 0 ? [] : [{ level: 'note' as const, what: `${count(running, 'lab')} running now.` }]),
      ...(kept === 0
        ? []
        : [
            {
              level: 'ok' as const,
              what: `The results of ${count(kept, 'run')} are kept in ${labRunsDir(root)}.`,
            },
          ]),
    ];
    return findings.length > 0 ? findings : [{ level: 'ok', what: 'There are no leftovers.' }];
  },
};

function leftFinding(dir: string): MachineFinding {
  const clusters = listClusters(stateOfRun(dir)).length;
  const what = clusters === 0 ? '' : `, with ${count(clusters, 'cluster')} in it`;
  return {
    level: 'left',
    what: `${dir} was left by a run of a lab that was killed${what}.`,
    fix: 'The next `replab lab run` removes it, as `replab doctor --fix` does.',
    remove: () => removeLabDir(dir),
  };
}
