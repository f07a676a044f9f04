/**
 * The differences from the newest release that the test accepts. A name may go if that release's manual never showed it,
 * or if users gain and CHANGELOG.md has the upgrade step. Empty this list when you record the next release.
 */

interface Accepted {
  /** Matches `RECORD: DIFFERENCE`. */
  readonly difference: RegExp;
  readonly why: string;
}

export const accepted: readonly Accepted[] = [
  {
    difference:
      /^commands: topics \.: no longer ('(comparing|labs|mariadb|pages|quorums|redis-server|server-settings|spelling|stale-reads-reference|traps-reference)'\|?)+$/,
    why: 'These were former names of pages. `help` searches for such a word, and the changelog has the step.',
  },
  {
    difference: /\.counts\.(leader|follower)Reads: gone$|RL\.WHO \.reply\.leaderPort: gone$/,
    why: 'They repeated `readsAt` and `writerPort`, and the manual did not show them.',
  },
  {
    difference: /^(declared: replab\.reset\/1|answers: single-leader: reset.*) \.leaders: gone$/,
    why: 'It repeated `led`, and the manual did not show it.',
  },
  {
    difference:
      /(log-entry\/1 |discarded ?|: log( --discarded)? \.items\[\]|RL\.(LOG|DISCARDED).* \.reply\[\])\.(client|seq|result): gone$/,
    why: 'They repeated `writes` of an entry, or `by` of the event, and the manual did not show them.',
  },
  {
    difference:
      /^(declared: error (?!not-taken-over|not-reached|leader-lost)[\w-]+ |answers: .* \.error\.facts)\.leader: gone$/,
    why: 'In the error of a refused request, it repeated `writer`. The manual did not show it.',
  },
  {
    difference: /(error (not-reached|leader-lost) |promote n2 \.error\.facts)\.ahead(Position)?: gone$/,
    why: 'In these errors they repeated `leader` and `leaderPosition`, and the manual did not show them.',
  },
  {
    difference: /^declared: (error cluster-exists|event state-lost) \.isOutdated: gone$/,
    why: '`up` gives the error `runs-older` instead, as every other command does.',
  },
  {
    difference: /^declared: .*\.detail: no longer boolean\|number$/,
    why: 'Only the type allowed these. replab always gives a text.',
  },
  {
    difference: /^commands: replab drill \.--engine: no longer ('couchdb[@\d.]*'\|?)+$/,
    why: 'Only completion offered it. A drill has always refused an engine without a single leader.',
  },
  {
    difference: /^declared: error init-failed \.(cluster|log|node|shard): gone$/,
    why: 'Only the type had these, where a second attempt of `--init` copied the facts of the first.',
  },
  {
    difference: /^library: value Cluster \.up\(0\)\.\*\[\]: now required$/,
    why: 'The record reads the last overload. `fixtures/released.mts` shows that the same calls compile.',
  },
  {
    difference: /^commands: replab (failover|promote|switchover) \.--shard: no longer default=0$/,
    why: 'Shard 0 could be the healthy one, and lose writes. The changelog has the step.',
  },
  {
    difference: /^library: .*\.topic: can now be 'no-writes'$/,
    why: 'It is the topic of the new finding that writes are blocked, for which the changelog has the step.',
  },
  {
    difference: /^library: .*\.(code|why): can now be 'init-changed'\|'no-writing-load'$/,
    why: 'The first is the code of a new refusal, for which the changelog has the step. Only the new `wait writes` gives the second.',
  },
  {
    difference:
      /^programs-\w+: run -- (true|sh -c 'test "\$SHOP_URL"') \.(\$\?|outcome): no longer (0|'ok')$/,
    why: 'A run that uses no cluster has tested nothing. The changelog has the step.',
  },
  {
    difference: /^declared: replab\.init\/1 \.(detected|guesses)\[\]\.key: no longer 'check'$/,
    why: 'Only the type allowed it. `init` never detected a check.',
  },
];
