import type { Recording } from '../../cluster/recording/recording.ts';
import { hideSecrets } from '../../lib/command-secrets.ts';
import { formatDuration } from '../../lib/duration.ts';
import type { JudgedDemand } from '../../verify/challenges/verdict.ts';
import type { Operation } from '../../verify/history/operation.ts';
import { isList } from '../../verify/history/value.ts';
import type { PageRun } from './page/page-data.ts';
import { describeClusterRun } from './cluster-run.ts';
import { buildTimeline, type TimelineRequest } from './timeline.ts';
import { isolateWitness } from './witness-scene.ts';

export interface ChallengeVerdict {
  readonly name: string;
  /** Null if the run has passed. */
  readonly decisive: JudgedDemand | null;
  readonly again: string;
  /** The time that the scenarios took before the load. */
  readonly loadBeganMs?: number | undefined;
}

const verdicts = {
  valid: { text: 'passed', tone: 'good' },
  violated: { text: 'failed', tone: 'bad' },
  unknown: { text: 'not decided', tone: 'warn' },
} as const;

/** The page has no other finding than the verdict, and opens on its operations. */
export async function describeChallengeRun(
  request: Omit<TimelineRequest, 'check'>,
  { name, decisive, again, loadBeganMs = 0 }: ChallengeVerdict,
): Promise<PageRun> {
  const verdict = verdicts[decisive?.verdict ?? 'valid'];
  const text = (decisive?.sentence ?? 'The program kept every promise of the challenge.').replaceAll('`', '');
  const shown = decisive?.operations ?? [];
  const lines = [...shown, ...findLackedWrites(request.recording, shown)]
    .map(({ line }) => line)
    .toSorted((a, b) => a - b);
  const check =
    lines.length === 0 ? [] : [{ claim: decisive!.name, standing: '', isPromised: true, why: [text], lines }];
  const result = { text, tone: verdict.tone };
  const whole = { ...(await buildTimeline({ ...request, check })), title: 'The whole run', result };
  const run = describeClusterRun(request, { commands: [], isComplete: true }, [whole]);
  const clock = request.recording.histories.map(
    ({ beganMs }) =>
      `The random requests began at ${formatDuration(beganMs + loadBeganMs)} of this page. In the terminal, the times of the faults count from there.`,
  );
  return {
    ...run,
    title: `Challenge ${name}`,
    verdict,
    again: [hideSecrets(again)],
    timelines: [...isolateWitness(whole), whole].map((one) => ({ ...one, notes: [...one.notes, ...clock] })),
  };
}

/** Two final reads that differ have no messages, but the writes of what one of them lacks have. */
function findLackedWrites({ histories }: Recording, shown: readonly Operation[]): readonly Operation[] {
  if (shown.length !== 2 || shown.some(({ f }) => f !== 'read')) return [];
  const [a = null, b = null] = shown.map(({ output }) => output);
  const lacked =
    isList(a) && isList(b)
      ? [a.find((one) => !b.includes(one)) ?? b.find((one) => !a.includes(one))]
      : [a, b];
  return histories.flatMap(({ history }) =>
    lacked.flatMap(
      (value) =>
        history.operations.find(
          ({ f, key, input }) => f !== 'read' && key === shown[0]!.key && input === value,
        ) ?? [],
    ),
  );
}
