import type { Observation } from '../../watch/observe/observation.ts';
import { lineRefusal } from '../parse/line-refusal.ts';
import { onlyLooks, type AnswerLine } from '../exercises/answer-lines.ts';
import type { LabPlayerSettings } from './lab-player.ts';
import { readTypedLine } from '../run/lab-run.ts';
import { blocksOf, type Lab, type CommandLine } from '../lab.ts';
import { findClusterName } from '../run/named-clusters.ts';
import { Sandbox } from '../run/sandbox.ts';

/** A second run of a lab up to one of its lines, on which the reader types. The lab's own run never learns of it. */
export class WhatIf extends Sandbox {
  /** `line`: the last line of the lab's file that runs. */
  constructor(lab: Lab, line: number, settings: LabPlayerSettings) {
    const setUp = blocksOf(lab).flatMap(({ commands }) => commands.filter((one) => one.line <= line));
    super(lab, setUp.map(withoutPort), [], settings);
  }

  /** In a lab with several clusters: the one that the last command has used. A line without `-c` goes there too. */
  get clusterName(): string | null {
    return findClusterName((this.commands.at(-1) ?? this.setUp.at(-1))?.words ?? []);
  }

  read(line: string): AnswerLine {
    const read = readTypedLine(line);
    if ('why' in read) return { kind: 'refused', why: read.why };
    const [name, ...rest] = read.words;
    if (name === undefined) return { kind: 'empty' };
    const cluster = name === 'help' || findClusterName(read.words) !== null ? null : this.clusterName;
    const words = cluster === null ? read.words : [name, '-c', cluster, ...rest];
    const kind = onlyLooks(read.words) ? 'looks' : 'acts';
    return { kind, command: { line: 0, text: line, words, negated: false, comment: null } };
  }

  offers(words: readonly string[]): boolean {
    return words[0] === 'help' || lineRefusal(words) === null;
  }

  /** The picture shows the keys that the lab has chosen, until the reader acts. */
  override observe(): Promise<Observation | null> {
    return super.observe(this.commands.at(-1) ?? this.setUp.at(-1));
  }
}

/** The lab's own cluster has that port. */
function withoutPort(command: CommandLine): CommandLine {
  const { words } = command;
  const others = words.filter((word, i) => !/^--port(=|$)/.test(word) && words[i - 1] !== '--port');
  return words[0] === 'up' ? { ...command, words: others } : command;
}
