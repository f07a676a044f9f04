import type { Engine } from '../servers/kind.ts';
import type { ServerEngine } from '../servers/server-engine.ts';
import type { InputSource } from '../user-files/input.ts';
import type { DumpReader } from './dumps/contract.ts';
import type { InitMessage } from './message.ts';

/** The part of an engine's descriptor that loads dumps and scripts. */
export interface DumpEngine extends Engine {
  readonly database: ServerEngine | null;
  /** Absent if the engine has no files of statements. `what` names the files that `--init` takes. */
  readonly dumps?: { readonly what: string; loadReader(): Promise<DumpReader> };
}

/** What the loading of `--init` and `sql --file` needs from the command that runs it. */
export interface InitHost extends InputSource {
  /** The replab.yaml whose `init:` gave the paths. */
  readonly pathsGivenIn?: string | undefined;
  readonly engine: DumpEngine;
  readonly timeoutMs: number;
  /** False in a lab, whose files must not make a server start a program. */
  readonly startsPrograms: boolean;
  /** `progress` shows a passing status line, and `report` a note or warning that stays. */
  progress(line: string): void;
  report(message: InitMessage): void;
}
