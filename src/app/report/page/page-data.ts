/**
 * The contents of a page, as plain JSON. The page draws them and knows nothing about replication. Every string is plain
 * text that may come from users, except for the fields named `markdown`. All times are milliseconds on the axis of their
 * timeline.
 */
export interface PageData {
  readonly title: string;
  /** The version of replab that wrote the page. */
  readonly version: string;
  /** Usually one. A page for several labs or engines has one for each. */
  readonly runs: readonly PageRun[];
}

export type Tone = 'good' | 'warn' | 'bad' | 'plain';

/** The outcome in a sentence or two, with the worst news first. */
export interface PageResult {
  readonly text: string;
  readonly tone: Tone;
}

export interface PageRun {
  readonly title: string;
  /** The result of its worst timeline. */
  readonly result?: PageResult;
  readonly verdict: { readonly text: string; readonly tone: Tone } | null;
  /** The lines in which `replab run` says what its program went through. */
  readonly summary?: string;
  /** For example the seed, the date and the duration. */
  readonly facts: readonly PageFact[];
  /** The command lines that repeat the run; empty if they are not known. */
  readonly again: readonly string[];
  /** One for each cluster of the run. */
  readonly timelines: readonly Timeline[];
  readonly overview?: PageOverview;
  /** The scenarios of a drill, or the results of a sweep. */
  readonly cases?: readonly PageCase[];
  /** The text of a lab in the order of reading; empty for other runs. */
  readonly story: readonly StoryPart[];
  /** The screens of a lab, to click through. The runs that earlier releases have kept have none. */
  readonly lesson?: readonly LessonScreen[];
}

/** A table of results at the top of the page. Each links to its case, unless `caseIndex` is -1. */
export interface PageOverview {
  readonly columns: readonly string[];
  readonly rows: readonly {
    readonly heading: string;
    readonly cells: readonly (readonly (PageResult & { readonly caseIndex: number })[])[];
  }[];
}

/** A line of a terminal. A pair is the name of a style and its text. */
export type PaintedLine = readonly (string | readonly [style: string, text: string])[];

/** A question, a step or an explanation. */
export interface LessonScreen extends StepDrawing {
  /** For example `Question 1 of 2, step 3 of 5`. */
  readonly place: string;
  readonly heading: string;
  readonly story: readonly StoryPart[];
  /** The index of the question to which the screen belongs. */
  readonly question?: number;
  /** The answer, if this step decides the question. It appears when the motion has ended. */
  readonly verdict?: readonly StoryPart[];
  /** The same step for a phone. */
  readonly narrow?: StepDrawing;
}

export interface StepDrawing {
  readonly text: readonly PaintedLine[];
  /** The cluster after the step. */
  readonly picture: readonly PaintedLine[];
  readonly motion: LessonMotion | null;
}

/** The frames that lead to a picture. They share most of their lines, so each is a list of indexes into `lines`. */
export interface LessonMotion<Line = PaintedLine> {
  readonly lines: readonly Line[];
  readonly frames: readonly (readonly number[])[];
  readonly frameMs: number;
  /** Replaces the step's text during the motion, and has as many lines. Absent if nothing is held back. */
  readonly text?: readonly number[];
  /** One frame for each request, message and answer; empty if they are too many. */
  readonly stops: readonly (readonly number[])[];
}

export interface PageCase {
  readonly title: string;
  readonly tone: Tone;
  readonly text: string;
  readonly chart: RequestChart | null;
  /** The output of the user's server. */
  readonly output: string;
}

/** Requests of which only the times and the outcomes are known. The time begins at 0. */
export interface RequestChart {
  readonly toMs: number;
  readonly steps: readonly { readonly atMs: number; readonly text: string }[];
  readonly lanes: readonly { readonly name: string; readonly requests: readonly ChartedRequest[] }[];
  readonly caption: string;
}

export interface ChartedRequest extends TimeRange {
  readonly name: string;
  readonly outcome: 'passed' | 'failed' | 'open';
}

export interface PageFact {
  readonly name: string;
  readonly value: string;
}

export type StoryPart =
  | { readonly kind: 'heading'; readonly text: string }
  /** Markdown of a lab's author, with values from the run. HTML in it is text, and it loads no images. */
  | { readonly kind: 'text'; readonly markdown: string }
  | { readonly kind: 'commands'; readonly commands: readonly StoryCommand[] }
  | {
      readonly kind: 'question';
      readonly markdown: string;
      /** `isRight`: the run made it true. `isPredicted`: the reader chose it. */
      readonly answers: readonly {
        readonly markdown: string;
        readonly isRight: boolean;
        readonly isPredicted: boolean;
      }[];
    }
  | { readonly kind: 'facts'; readonly facts: readonly PageFact[] };

export interface StoryCommand {
  readonly text: string;
  readonly comment: string | null;
  readonly output: string;
  /** For example `ok`, `failed` or `not run`. */
  readonly result: string;
  readonly tone: Tone;
  /** The time of the command in one of the run's timelines; null if it did not run while a cluster was up. */
  readonly during: (TimeRange & { readonly timeline: number }) | null;
}

export interface TimeRange {
  readonly fromMs: number;
  readonly toMs: number;
}

export interface PageScene extends TimeRange {
  readonly title: string;
  readonly result?: PageResult;
  /** As that of the timeline, with the settings of this scene. */
  readonly setup?: string;
}

export interface Timeline extends TimeRange {
  readonly title: string;
  readonly result?: PageResult;
  /** The cluster in one line, such as `PostgreSQL, single-leader, 3 nodes, sync 1`. */
  readonly setup?: string;
  /** The configuration of the cluster. */
  readonly settings: readonly PageFact[];
  /** The numbers of the whole timeline, such as the acknowledged writes. They also count what is not drawn. */
  readonly totals: readonly PageFact[];
  /** Sentences about data that are missing or left out. */
  readonly notes: readonly string[];
  /** From top to bottom. */
  readonly lanes: readonly PageLane[];
  /** Parts that a reader may want to see one at a time, such as the times between two resets. May be empty. */
  readonly scenes: readonly PageScene[];
  readonly states: readonly LaneSpan[];
  /** `text` is the command, and `words` says in the diagram what it does. */
  readonly faults: readonly (TimeRange & { readonly text: string; readonly words?: string })[];
  /** Times in which the whole cluster is in trouble, such as `2 nodes lead: n1, n2`. */
  readonly alarms: readonly (TimeRange & { readonly text: string })[];
  readonly events: readonly PageEvent[];
  /** By `fromMs`. */
  readonly operations: readonly PageOperation[];
  /** By `sentMs`. */
  readonly messages: readonly PageMessage[];
  /** `isRoutine`: the class is frequent and carries no data, such as heartbeats. It is hidden at first. */
  readonly messageClasses: readonly {
    readonly name: string;
    readonly means?: string;
    readonly isRoutine: boolean;
  }[];
  readonly contradictions: readonly Contradiction[];
  readonly plots: readonly Plot[];
}

/** The name of the lane with the reads that end a load. The totals and the captions count them apart from the operations. */
export const finalReadsLane = 'final reads';

export interface PageLane {
  readonly name: string;
  readonly kind: 'node' | 'client';
}

/** A node runs normally wherever it has no span. Every `lane` is an index into `Timeline.lanes`. */
export interface LaneSpan extends TimeRange {
  readonly lane: number;
  /** `silent`: the node runs, but has not answered its probes. */
  readonly kind: 'leads' | 'paused' | 'silent' | 'down';
  /** For example `leads in epoch 2@n2`. */
  readonly text: string;
  /** The text on a slide. */
  readonly short?: string;
}

export interface PageEvent {
  /** Null: the event is about the whole cluster. */
  readonly lane: number | null;
  readonly atMs: number;
  /** `detail` events are many, and get a label only if there is room after all others. */
  readonly kind: 'election' | 'crash' | 'loss' | 'command' | 'detail';
  readonly name: string;
  /** The name in plain words. */
  readonly title?: string;
  readonly text: string;
  /** The label of a `loss`, without its reason. */
  readonly short?: string;
  readonly key: string | null;
}

export interface PageOperation {
  /** The lane of the client. */
  readonly lane: number;
  /** The lane of the node that answered or was asked; null if it is not known. */
  readonly node: number | null;
  readonly fromMs: number;
  /** Null: no answer is recorded. */
  readonly toMs: number | null;
  /** When the node answered; null if that is not recorded. All operations of a timeline have this field, or none. */
  readonly answeredMs?: number | null;
  readonly kind: 'read' | 'write';
  readonly keys: readonly string[];
  /** With its value, such as `put seat-12 Alice` or `get seat-12 → Bob`. */
  readonly text: string;
  readonly outcome: 'ok' | 'refused' | 'unknown';
  /** For a write that is gone, the reason in a few words, such as `discarded by n1`; else null. */
  readonly loss: string | null;
  /** A few words for its label, such as `stale`. All operations of a timeline have this field, or none. */
  readonly remark?: PageResult | null;
  /** A trap kept it from its node. All operations of a timeline have this field, or none. */
  readonly isRequestLost?: boolean;
  /** More for a reader who selects it, such as its position in the log; may be empty. */
  readonly detail: string;
}

/** A few words at one end of a message that explains the run, such as `read repair: x = 1`. */
export interface MessageLabel extends PageResult {
  readonly at: 'start' | 'end';
}

export interface PageMessage {
  readonly from: number;
  readonly to: number;
  /** An index into `Timeline.messageClasses`. */
  readonly class: number;
  readonly sentMs: number;
  /** Null: no arrival is recorded. */
  readonly arrivedMs: number | null;
  /** A `held` message without an arrival still waited at the end. `unknown`: the recording cannot tell. */
  readonly fate: 'delivered' | 'delayed' | 'held' | 'lost' | 'unknown';
  readonly text: string;
  /** All messages of a timeline have this field, or none. */
  readonly label?: MessageLabel | null;
  /** The operations that it carries or answers, as indexes into `Timeline.operations`. They give it its keys. */
  readonly operations: readonly number[];
}

/** Operations that a checker found impossible together. */
export interface Contradiction {
  /** The claim that they violate, such as `linearizable`. */
  readonly claim: string;
  /** For example `the cluster promised this` or `allowed: …`; may be empty. */
  readonly standing: string;
  /** The first is a sentence about people and values. Others are the reasoning of the checker. */
  readonly why: readonly string[];
  /** The labels of its operations already show it, so it is drawn only while it is selected. */
  readonly isQuiet?: boolean;
  /** Indexes into `Timeline.operations`. */
  readonly operations: readonly number[];
}

export interface Plot {
  readonly title: string;
  readonly unit: string;
  /** `steps`: a value holds until the next point. `bars`: each point is a count in the time up to the next one. */
  readonly shape: 'lines' | 'steps' | 'bars';
  /** `[ms, value]` by time. Null: the value is not known, and the line has a gap. */
  readonly series: readonly {
    readonly name: string;
    readonly points: readonly (readonly [number, number | null])[];
  }[];
}
