import type { JudgedDemand } from '../../verify/challenges/verdict.ts';
import type { PageRun } from '../page/page-data.ts';
import { describeClusterRun } from './cluster-run.ts';
import { buildTimeline, type TimelineRequest } from './timeline.ts';
import { isolateWitness } from './witness-scene.ts';

export interface ChallengeVerdict {
  readonly name: string;
  /** Null if the run has passed. */
  readonly decisive: JudgedDemand | null;
  readonly again: string;
}

const verdicts = {
  valid: { text: 'passed', tone: 'good' },
  violated: { text: 'failed', tone: 'bad' },
  unknown: { text: 'not decided', tone: 'warn' },
} as const;

/** The page has no other finding than the verdict, and opens on its operations. */
export async function describeChallengeRun(
  request: Omit<TimelineRequest, 'check'>,
  { name, decisive, again }: ChallengeVerdict,
): Promise<PageRun> {
  const verdict = verdicts[decisive?.verdict ?? 'valid'];
  const text = (decisive?.sentence ?? 'The program kept every promise of the challenge.').replaceAll('`', '');
  const lines = (decisive?.operations ?? []).map(({ line }) => line).toSorted((a, b) => a - b);
  const check = lines.length === 0 ? [] : [{ claim: decisive!.name, standing: '', isPromised: true, why: [text], lines }];
  const result = { text, tone: verdict.tone };
  const whole = { ...(await buildTimeline({ ...request, check })), title: 'The whole run', result };
  const run = describeClusterRun(request, { commands: [], isComplete: true }, [whole]);
  return { ...run, title: `Challenge ${name}`, verdict, again: [again], timelines: [...isolateWitness(whole), whole] };
}
