import { lstatSync } from 'node:fs';
import { join } from 'node:path';
import type { DocumentResult } from '../cli/command.ts';
import { labNames, ownLabs, findLabFile } from '../commands/shared/lab-names.ts';
import { ReplabError } from '../../cluster/control/errors/errors.ts';
import { replaceUserFile } from '../../cluster/user-files/replace.ts';
import { tryOr } from '../../lib/try-or.ts';
import { quoteWord } from '../../lib/shell-words.ts';
import { labNameFault } from './catalogue.ts';
import { advise } from '../../lib/advice.ts';

/**
 * Writes a new lab that runs and passes, for its author to change. Without `dir` it goes into the current folder,
 * where `lab run` finds it by its name. Throws `lab-exists`.
 */
export function newLab(dir: string | null, name: string): DocumentResult {
  const fault = labNameFault(name);
  if (fault !== null) throw new ReplabError('usage', { command: 'lab', message: fault });
  const path = findLabFile(dir ?? '.', name);
  // `lab run NAME` would run the one that comes with replab.
  const taken = dir === null && labNames(ownLabs()).includes(name) ? join(ownLabs(), `${name}.md`) : path;
  if (tryOr(() => lstatSync(taken), null) !== null) throw new ReplabError('lab-exists', { path: taken });
  replaceUserFile('lab', path, labTemplate);
  const run = advise('lab', null, ['run', dir === null ? name : quoteWord(path)]);
  return {
    kind: 'document',
    json: { schema: 'replab.lab-new/1', name, path } as { readonly schema: string },
    text: () => `${path} is a new lab. It runs as it is; change it as you like.`,
    next: [
      run,
      { ...run, flags: { 'without-fix': true } },
      { ...run, words: run.words.with(0, 'show'), flags: { handout: true } },
    ],
  };
}

/** A lab that shows a stale read, and then removes its cause. */
export const skeleton = `---
title: What it shows, as a headline
notes: []
modes: [single-leader]
minutes: 3
---

# What it shows, as a headline

What it is about, in a few sentences. A cluster of three; n1 leads.

\`\`\`replab
# show: x
up --nodes 3
put x old
wait caught-up
\`\`\`

## Predict

n3 is cut off from the others, and a client writes x. What does another client read at n3?

- The new value. <!-- stale.value = "new" -->
- The old value. <!-- stale.value = "old" -->
- Nothing: the read is refused. <!-- stale.exit = 8 -->

## What goes wrong

\`\`\`replab weak
# What the others send to n3 is held back. Clients still reach n3.
isolate n3
put x new --save write
# point: The write was confirmed, and n3 still returns the old value.
get x --read n3 --save stale
# One entry of the log has not arrived at n3.
expect 'stale.value = "old" and nodes[id="n3"].lag.entries = 1'
\`\`\`

## What helps

\`\`\`replab fix
heal
\`\`\`

\`\`\`replab
# n3 receives the entry that it lacks.
expect 'nodes[id="n3"].lag.entries = 0' --within 3s
get x --read n3 --save fresh
# n3 answers with the new value.
expect 'fresh.value = "new"'
\`\`\`

## Hints

- How does n3 hear of a new value?

## Explain

n3 was cut off when x became "new" at {{ write.at.text }}. It answered with what it had,
"{{ stale.value }}": a follower that hears nothing cannot know that it is behind. When the connection was back, n3 received
the missing entry, and answered "{{ fresh.value }}".

## In real systems

- What PostgreSQL, MySQL or Kafka call this.
`;

/** The file of `lab new`: the experiment, a plain question and a task. */
export const labTemplate = `${skeleton}
## Predict

Which node always has the newest value in this cluster?

- [ ] The follower that is nearest to the client.
- [x] The leader.
- [ ] Every node that answers.

## Explain

Every write goes to the leader first. The followers get it later.

## Task: Leave n2 two writes behind

Make n2 lack exactly two entries of the log, while it runs.

\`\`\`replab
up --nodes 2
wait caught-up
\`\`\`

\`\`\`yaml limits
commands: 4
\`\`\`

\`\`\`replab goal
# n2 runs.
expect 'nodes[id="n2"].state = "running"'
# n2 lacks exactly two entries.
expect 'nodes[id="n2"].lag.entries = 2'
\`\`\`

\`\`\`replab solution
isolate n2
put a 1
put b 2
\`\`\`

## Hints

- See \`help isolate\`.
`;
