import type { Example } from '../examples.ts';
import type { PlayTask } from '../task.ts';

/** Where the story on the page comes from. This decides its heading, and what the page says at its end. */
export type Origin =
  /** `variation`: the story behind "Now try". */
  | { readonly kind: 'example' | 'variation'; readonly example: Example }
  | { readonly kind: 'task'; readonly task: PlayTask }
  /** The visitor's clicks, or a link. `replay`: the same commands after a change of a setting. */
  | { readonly kind: 'own' | 'replay' };
