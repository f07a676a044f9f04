import type { LoggedCommand } from '../../cluster/state/command-log.ts';
import { requireKind } from '../../engines/engines.ts';
import { formatDuration } from '../../lib/duration.ts';
import type { PageRun } from './page/page-data.ts';
import { isNamed } from '../../replication/events/event.ts';
import { formatWallTime, listFacts } from './facts.ts';
import { writeRepeatScript } from './script.ts';
import type { CountedTimeline, TimelineRequest } from './timeline.ts';

/** The run of a cluster, or of one of its loads. `lab-page.ts` has the run of a lab. */
export function describeClusterRun(
  { recording, load, fromMs, toMs }: Omit<TimelineRequest, 'maxDrawn' | 'check'>,
  log: { readonly commands: readonly LoggedCommand[]; readonly isComplete: boolean },
  timelines: readonly CountedTimeline[],
): PageRun {
  const { spec, originMs, version, events } = recording;
  const commands = log.commands.filter(({ beganMs }) => beganMs <= originMs + toMs);
  const started = events.filter(isNamed('load-started')).find(({ fields }) => fields.id === load)?.fields;
  const { productTitle } = requireKind(spec).engine;
  const name = productTitle === undefined ? spec.name : `${spec.name} (${productTitle})`;
  return {
    title: load === null ? `Cluster ${name}` : `Load ${load} on ${name}`,
    ...(timelines[0] && { result: timelines[0].result }),
    verdict: null,
    facts: listFacts({
      began: formatWallTime(originMs + fromMs),
      lasted: formatDuration(toMs - fromMs),
      workload: started?.workload ?? null,
      seed: started?.seed?.toString() ?? null,
      version,
    }),
    again: writeRepeatScript(spec.name, commands, log.isComplete),
    timelines,
    story: [],
  };
}
