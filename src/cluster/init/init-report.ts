import type { FolderReport } from './folder-messages.ts';

/** The field `init` in the JSON of `up`, `run`, `drill` and `sweep`. */
export interface InitReport {
  readonly folders: readonly FolderReport[];
  /** The notes and warnings as the command prints them, where a warning begins with `warning: `. */
  readonly messages: readonly string[];
  /** The warnings alone, without that prefix. */
  readonly warnings: readonly string[];
}
