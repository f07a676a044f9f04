import type { Recording } from '../../../../src/app/labs/playground/recording.ts';

/** The answers of a story's writes and reads with their final marks, and then the values of the nodes. */
export function listOutcomes({ steps, frames }: Recording) {
  const { verdicts, data } = frames.at(-1)!;
  const answers = steps.flatMap(({ command, reply }, i) =>
    'key' in command ? `${reply!.text} ${verdicts.get(i)?.mark ?? ''}`.trim() : [],
  );
  return { answers, values: Object.values(data).map(({ values }) => values.join(' | ')) };
}

/** What each example is there to show. */
export const exampleOutcomes = {
  replication: { answers: ['ok', 'ok', 'Oslo STALE'], values: ['Lima', 'Lima', 'Lima'] },
  'lost-write': { answers: ['ok', 'ok LOST', 'book'], values: ['book', 'book', 'book'] },
  'split-brain': { answers: ['ok', 'ok LOST', 'ok'], values: ['Alice', 'Bob', 'Bob'] },
  'read-your-writes': { answers: ['ok', 'ok', 'old STALE'], values: ['new', 'new', 'old'] },
  'last-write-wins': { answers: ['ok LOST', 'ok CONFLICT', 'tea'], values: ['tea', 'tea', 'tea'] },
  'clock-skew': { answers: ['ok CONFLICT', 'ok LOST', 'Draft'], values: ['Draft', 'Draft'] },
  'read-repair': { answers: ['ok', 'ok', 'light STALE', 'dark'], values: ['dark', 'dark', 'dark'] },
  quorums: { answers: ['ok', 'ok', '10 STALE'], values: ['12', '12', '10'] },
  siblings: {
    answers: ['ok', 'ok', 'milk | eggs CONFLICT'],
    values: ['milk | eggs', 'milk | eggs', 'milk | eggs'],
  },
};
