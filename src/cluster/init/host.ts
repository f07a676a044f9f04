import type { Engine } from '../servers/kind.ts';
import type { ServerEngine } from '../servers/server-engine.ts';
import type { InputSource } from '../user-files/input.ts';
import type { DumpReader } from './dumps/contract.ts';

/** The part of an engine's row that loads files. */
export interface DumpEngine extends Engine {
  readonly database: ServerEngine | null;
  /** Absent if the engine has no files of statements. `what` names the files that `--init` takes. */
  readonly dumps?: { readonly what: string; loadReader(): Promise<DumpReader> };
}

/** What this folder needs from a command. The members after `engine` are those of its `Context`. */
export interface InitHost extends InputSource {
  /** The replab.yaml whose `init:` gave the paths. */
  readonly pathsGivenIn?: string | undefined;
  readonly engine: DumpEngine;
  readonly timeoutMs: number;
  readonly startsPrograms: boolean;
  progress(line: string): void;
  announce(text: string): void;
}
