import { describe, expect, test } from 'vitest';
import { globalsOfCommand } from '../../../src/app/cli/global-options.ts';
import { parseWords } from '../../../src/app/cli/parse.ts';
import { notePasted } from '../../../src/app/cli/pasted-words.ts';
import { route } from '../../../src/app/cli/route.ts';
import { readLine } from '../../../src/app/cli/shell/line.ts';
import { commandNames, commands } from '../../../src/app/main/commands.ts';
import { wordsOfPlaceholder } from '../../../src/app/cli/completes.ts';
import { findSpelling, respell, spelledAs, type Valued } from '../../../src/app/cli/spellings.ts';
import { readCommandLines } from '../../../src/app/labs/parse/command-lines.ts';
import { findBrokenLimit, readAnswerLine } from '../../../src/app/labs/exercises/answer-lines.ts';
import { defaultTaskLimits } from '../../../src/app/labs/exercises/task.ts';
import { MistakeList } from '../../../src/app/labs/parse/mistake.ts';
import { readFront } from '../../../src/app/labs/parse/front-matter.ts';
import { quoteWord } from '../../../src/lib/shell-words.ts';
import { parseLatency } from '../../../src/model/latency.ts';
import { replab } from '../../../src/app/main/replab.ts';

async function canonical(line: string): Promise<string> {
  const read = readLine(line);
  const asked = route(replab, read.type === 'run' ? read.words : []);
  if (asked.kind !== 'command') return asked.kind;
  const { words } = parseWords(await commands[asked.name].load(), asked.words);
  return [asked.name, ...words].map(quoteWord).join(' ');
}

async function listValued(): Promise<readonly { command: string; name: string; of: Valued }[]> {
  const all = await Promise.all(commandNames.map((name) => commands[name].load()));
  return all.flatMap((one) =>
    [...Object.entries(one.args), ...Object.entries(one.options), ...globalsOfCommand(one)]
      .filter(([, of]) => of.placeholder !== null)
      .map(([name, of]) => ({ command: spelledAs(one), name, of })),
  );
}

describe('every argument and option', () => {
  test('has a row in spellings.ts that says whether it is text of users', async () => {
    const lacking = (await listValued()).filter(
      ({ command, name, of }) => findSpelling(command, name, of) === null,
    );
    expect(lacking.map(({ command, name, of }) => `${command} ${name} ${of.placeholder}`)).toEqual([]);
  });

  test('takes each word that help or completion offers, also in capitals', async () => {
    const known = { root: '/nonexistent', cluster: () => null };
    const pairs = (await listValued()).flatMap(({ command, name, of }) => {
      const offered = of.completes?.kind === 'words' ? of.completes.words(known, []) : [];
      const amounts = of.placeholder!.includes('DURATION') ? ['250ms'] : [];
      return [...offered.map(({ word }) => word), ...wordsOfPlaceholder(of.placeholder), ...amounts].flatMap(
        (word) =>
          [word, word.toUpperCase()].map((typed) => ({
            command,
            word,
            got: respell(command, name, typed, { of, before: ['run'] }),
          })),
      );
    });
    expect(pairs.length).toBeGreaterThan(1000);
    expect(pairs.filter(({ word, got }) => word !== got)).toEqual([]);
  });
});

test.each([
  [
    'UP --Engine PostgreSQL --mode Multi_Leader --log=WAL',
    'up --engine postgres --mode multi-leader --log=wal',
  ],
  ['up --regions EU:N1/US:N2 --latency 150 MS', 'up --regions eu:n1/us:n2 --latency 150ms'],
  [
    'up --conflict CUSTOM=My.js --homes Al:ice:EU,Bob:US',
    'up --conflict custom=My.js --homes Al:ice:eu,Bob:us',
  ],
  ['up --page-size N3=8KiB --log-keep 10 MiB', 'up --page-size n3=8192 --log-keep 10485.76KB'],
  [
    'set SYNC=N2 fencing=True write_timeout=2 s log-keep=10M',
    'set sync=n2 fencing=on write-timeout=2s log-keep=10MB',
  ],
  ['set log-keep=10mb Preset=Consensus hint-ttl=1day', 'set log-keep=10MB preset=consensus hint-ttl=24h'],
  [
    'link N1:@Leader --delay 1,5s --jitter .5sec --loss 5 %',
    'link n1:@leader --delay 1.5s --jitter 0.5s --loss 5%',
  ],
  ['link n1:n2 --bandwidth 8Mbps --for "1min 30s"', 'link n1:n2 --bandwidth 1MB/s --for 90s'],
  ['link n1:n2 --bandwidth 8 MBps --delay 2\u00A0s', 'link n1:n2 --bandwidth 8MB/s --delay 2s'],
  ['skew N1 --offset -2 Seconds', 'skew n1 --offset -2s'],
  ['disk N1 SLOW 20 ms', 'disk n1 slow 20ms'],
  ['disk N1 Save Before', 'disk n1 save Before'],
  ['limit n1 100 ops/sec', 'limit n1 100/s'],
  ['--Timeout 2 s heal F1', 'heal --timeout 2s f1'],
  ['partition "N1, N2 / N3"', 'partition n1,n2/n3'],
  ['check L1 --as Linearisable,READ_YOUR_WRITES', 'check l1 --as linearizable,read-your-writes'],
  ['get N1 --read Leader-For:1min --token 1@N1/7', 'get N1 --read leader-for:1m --token 1@n1/7'],
  ['sink JSON:Copy SHOW Users', 'sink json:Copy show Users'],
  ['edit Cart ADD Milk', 'edit Cart add Milk'],
  ['lab RUN Split_Brain Mine.md', 'lab run split-brain Mine.md'],
  ['Help Log-Kinds', 'topic'],
  ['up --mode Multi', 'up --mode multi-leader'],
  ['sim --mode=single', 'sim --mode=single-leader'],
])('%s means %s', async (typed, meant) => {
  expect(await canonical(typed)).toBe(meant);
});

test('`--mode leader` does not start a leaderless cluster', async () => {
  await expect(canonical('up --mode leader')).rejects.toThrow('expected one of single-leader');
});

test.each([
  'put N1 2Sec --as Alice --save Last',
  'put --w 2 s 1',
  'put 2 s',
  'put -- --JSON ON',
  'put x --file --JSON',
  "put '“a”' '—json'",
  'cas K 2 s',
  "del -- x '–at'",
  'up --publish Users.Name --log-keep 1500kB --latency Far.txt',
  'expect-exit 4 put --AT N1',
  "kill n1 ' --wipe'",
])('%s stays as it is', async (line) => {
  expect(await canonical(line)).toBe(line);
});

test.each([
  ['link n1:n2 –delay 1ms', 'an en dash (U+2013)', '--delay'],
  ['put color blue –-at n1', 'an en dash', '--at'],
  ['del color –at n1', 'an en dash', '--at'],
  ['attach redis://127.0.0.1:1 –write', 'an en dash', '--write'],
  ['kill n1 —wipe', 'an em dash', '--wipe'],
  ['status –c t1', 'an en dash', '-c'],
  ['get x –r 2', 'an en dash', '--r'],
  ['—json status', 'an em dash', '--json'],
  ['pause n1 --for “2s”', 'a typographic quote', 'pause n1 --for 2s'],
  ['set sync=‘all’', 'a typographic quote', 'set sync=all'],
  ['skew n1 --offset −2s', 'a minus sign', 'skew n1 --offset -2s'],
  ['wait caught\u2011up', 'a typographic hyphen', 'wait caught-up'],
  ['kill n1\u200B', 'a zero-width space', 'kill n1'],
  ['get\u00A0x', 'a no-break space', 'get x'],
  ['up --nodes\u00A03', 'a no-break space', '--nodes 3'],
  ['put color “light blue”', 'a typographic quote', "put color 'light blue'"],
  ['pause n1 --for 1,500ms', 'The comma', '1500ms or 1.500ms'],
])('the error of %s names %s', async (line, name, meant) => {
  await expect(canonical(line)).rejects.toThrow(name);
  await expect(canonical(line)).rejects.toThrow(`Did you mean ${meant}?`);
});

test('there is no guess at an expression from which the shell may have removed quotes', async () => {
  await expect(canonical('expect ‘last.value = 1’')).rejects.toThrow(/Type plain quotes in their place\.$/);
});

test.each(['--keys 1k', '--ops 1M', '--rate 1k'])(
  'the error of %s quotes the count as typed',
  async (option) => {
    await expect(canonical(`load register ${option}`)).rejects.toThrow(option.slice(-2));
  },
);

test('a note names pasted quotes around a value, but not the punctuation of a sentence, and no password', () => {
  expect(notePasted(['color', '“blue”'], false)).toContain('a typographic quote');
  expect(notePasted(['x', 'it’s 1–2', 'she said “no”'], false)).toBeNull();
  expect(notePasted(['“redis://u:secret@127.0.0.1”'], true)).not.toContain('secret');
});

test('labs and tables of latencies take any spelling', () => {
  const [line] = readCommandLines(new MistakeList('lab.md'), 1, 'Expect-Exit 8 PUT Key --AT n1');
  expect(line!.words).toEqual(['expect-exit', '8', 'put', 'Key', '--at', 'n1']);
  const { front } = readFront(
    'lab',
    '---\ntitle: T\nminutes: 1\nengines: [PostgreSQL]\n---\n',
    new MistakeList('lab.md'),
  );
  expect(front.engines).toEqual(['postgres']);
  expect(parseLatency('EU:US = 80 MS\n', ['eu', 'us'])).toMatchObject({ eu: { us: 40 } });
});

test.each([
  ['Set SYNC=All', /^allowed$/],
  ['KILL n1 --Wipe', /does not allow `kill --wipe`/],
  ['node " ADD"', /at most 3 nodes/],
  ['load register --ops 5 --CLIENTS 999', /up to 16/],
  ['set Conflict=merge', /cannot change/],
])('the limits of an exercise judge %s by its meaning', (typed, verdict) => {
  const line = readAnswerLine(typed);
  const limits = { ...defaultTaskLimits, forbid: ['kill --wipe'] };
  const lines = line.kind === 'acts' ? Array.from({ length: 4 }, () => line.command) : [];
  expect(line.kind === 'refused' ? line.why : (findBrokenLimit(lines, limits) ?? 'allowed')).toMatch(verdict);
});
