import type { HealthFinding } from '../replication/status/observer.ts';

/**
 * Shortens a long list of problems: keeps those of the first nodes, and replaces the others by the number of their
 * nodes.
 */
export function fewFindings(findings: readonly HealthFinding[], maxNodes: number): readonly HealthFinding[] {
  const wrong = findings.filter(({ level, node }) => level !== 'good' && node !== null);
  const nodes = [...new Set(wrong.map(({ node }) => node))];
  const others = nodes.slice(maxNodes);
  // A single other node stays, because its name is no longer than the number.
  if (others.length < 2) return findings;
  const isOther = ({ node }: HealthFinding): boolean => node !== null && others.includes(node);
  const first = findings.findIndex(isOther);
  const text = `${others.length} more nodes have problems`;
  return findings.flatMap((one, i) =>
    isOther(one) ? (i === first ? [{ level: one.level, node: null, text, next: null }] : []) : [one],
  );
}
