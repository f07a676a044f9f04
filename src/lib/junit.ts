export interface JunitCase {
  readonly classname: string;
  readonly name: string;
  readonly file?: string;
  readonly line?: number;
  readonly ms: number;
  /** Null if the case has passed. */
  readonly problem: {
    readonly element: 'failure' | 'error' | 'skipped';
    readonly type?: string;
    /** Its first line is the message. */
    readonly text: string;
    readonly output?: string;
  } | null;
}

export interface JunitSuite {
  readonly name: string;
  readonly file?: string;
  readonly ms: number;
  readonly properties: Readonly<Record<string, string | number>>;
  readonly cases: readonly JunitCase[];
}

type Attributes = Readonly<Record<string, string | number | undefined>>;

/** JUnit XML, as CI servers read it. */
export function formatJunit(name: string, suites: readonly JunitSuite[]): string {
  const totals = sumCases(
    suites.flatMap(({ cases }) => cases),
    suites.reduce((sum, { ms }) => sum + ms, 0),
  );
  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    ...formatElement('testsuites', { name, ...totals }, suites.flatMap(formatSuite)),
    '',
  ].join('\n');
}

export function formatUnfinishedJunit(name: string): string {
  const problem = { element: 'error', text: `${name} did not finish. See its output.` } as const;
  const cases = [{ classname: name, name: 'finishes', ms: 0, problem }];
  return formatJunit(name, [{ name, ms: 0, properties: {}, cases }]);
}

function formatSuite({ name, file, ms, properties, cases }: JunitSuite): readonly string[] {
  const skipped = countCases(cases, 'skipped') || undefined;
  const listed = Object.entries(properties).flatMap(([key, value]) =>
    formatElement('property', { name: key, value }),
  );
  return formatElement('testsuite', { name, file, ...sumCases(cases, ms), skipped }, [
    ...formatElement('properties', {}, listed),
    ...cases.flatMap(formatCase),
  ]);
}

function formatCase({ classname, name, file, line, ms, problem }: JunitCase): readonly string[] {
  const attributes = { classname, name, file, line, time: formatSeconds(ms) };
  if (problem === null) return formatElement('testcase', attributes);
  const { element, type, text, output } = problem;
  return formatElement('testcase', attributes, [
    ...formatElement(element, { type, message: text.split('\n')[0] }, text),
    ...(output === undefined ? [] : formatElement('system-out', {}, output)),
  ]);
}

function sumCases(cases: readonly JunitCase[], ms: number): Attributes {
  return {
    tests: cases.length,
    failures: countCases(cases, 'failure'),
    errors: countCases(cases, 'error'),
    time: formatSeconds(ms),
  };
}

function countCases(cases: readonly JunitCase[], element: string): number {
  return cases.filter(({ problem }) => problem?.element === element).length;
}

function formatSeconds(ms: number): string {
  return (ms / 1000).toFixed(3);
}

/** `content` is a text, or the lines of the children. */
function formatElement(
  tag: string,
  attributes: Attributes,
  content?: string | readonly string[],
): readonly string[] {
  const pairs = Object.entries(attributes).flatMap(([name, value]) =>
    value === undefined ? [] : `${name}="${escapeXml(String(value))}"`,
  );
  const head = [tag, ...pairs].join(' ');
  if (content === undefined) return [`<${head}/>`];
  if (typeof content === 'string') return [`<${head}>${escapeXml(content)}</${tag}>`];
  return [`<${head}>`, ...content.map((line) => `  ${line}`), `</${tag}>`];
}

/** For the text of an element, or the value of an attribute. */
function escapeXml(text: string): string {
  return text
    .replaceAll('&', '&amp;')
    .replaceAll('<', '&lt;')
    .replaceAll('>', '&gt;')
    .replaceAll('"', '&quot;')
    .replaceAll('\n', '&#10;')
    // XML 1.0 cannot contain these characters.
    .replaceAll(/[^\t\n\r\u0020-\uD7FF\uE000-\uFFFD\u{10000}-\u{10FFFF}]/gu, '\u{FFFD}');
}
