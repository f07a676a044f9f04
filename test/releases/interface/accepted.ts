/** The differences from a release that the test accepts. CHANGELOG.md has an upgrade step for each that a program can notice. */

interface Accepted {
  /** Matches `RELEASE RECORD: DIFFERENCE`. */
  readonly difference: RegExp;
  readonly why: string;
}

export const accepted: readonly Accepted[] = [
  {
    difference: /^f0f1354 .*(no longer 'engine-missing'|engine-missing: gone)$/,
    why: '56eacdda calls it not-installed, and an error has one code. f0f1354 never raised it.',
  },
  {
    difference: /^f0f1354 answers: single-leader: promote n2 \.error\.code: no longer 'behind'$/,
    why: '56eacdda says not-reached if the old leader still answers. The exit code and the facts stay.',
  },
  {
    difference: /^f0f1354 declared: event stopped \.(at|reason): gone$/,
    why: 'In 56eacdda, a follower that cannot go on is `halted`, and `stopped` always means that a process has ended.',
  },
  {
    difference: /^f0f1354 commands: replab (get|load) \.--read: no longer default=leader$/,
    why: 'The default depends on the mode now. With a single leader, it is still the leader.',
  },
  {
    difference: /^\w+ commands: replab watch \.--view: no longer default=overview$/,
    why: 'The screen opens on the picture, and `--view overview` stays. The output for programs, `--json` and `--plain`, has no views.',
  },
  {
    difference:
      /^f0f1354 declared: replab\.(snapshot\/1 \.(leaders|nodes)|sim(-options)?\/1 \.options|log-entry\/1 \.discarded).*: gone$/,
    why: 'These fields are still printed, and answers.txt checks them. The code adds them where no type shows it.',
  },
  {
    difference: /^f0f1354 library: .*\.digest\.kind: can now be 'pages'$/,
    why: '56eacdda added the wal log, which has this kind of digest.',
  },
  {
    difference:
      /^\w+ library: (type ReplabError \.code|value ReplabError \.prototype\.code|type .*\.moved\[\]\.why): can now be '[\w'|-]+'$/,
    why: 'Each release may add error codes.',
  },
  {
    difference: /^\w+ library: type (Client|Cluster) .*\.role: can now be unknown$/,
    why: 'The type is `any`, which compiles with the programs of both releases.',
  },
  {
    difference: /^56eacdda library: type SessionToken \.life: can now be undefined$/,
    why: 'Tokens of f0f1354 have no life. The result of `client.token()` always has one.',
  },
];
