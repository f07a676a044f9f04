import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { tempDir } from '../support/until.ts';
import { shell } from './replab.ts';

test('the report and JUnit of a lab have its data, and not its secrets', async () => {
  const dir = tempDir();
  const [lab, junit, report] = [join(dir, 'a.md'), join(dir, 'a.xml'), join(dir, 'a.html')];
  const commands = 'up --nodes 1 --env API_TOKEN=Tulip41\nput token token=5';
  writeFileSync(lab, `---\ntitle: A\n---\n\n## One\n\n\`\`\`replab\n${commands}\n\`\`\`\n`);
  expect(await shell().run(['lab', 'run', lab, '--junit', junit, '--report', report])).toMatchObject({
    exit: 0,
  });

  for (const file of [junit, report]) {
    expect(readFileSync(file, 'utf8')).toContain('put token token=5');
    expect(readFileSync(file, 'utf8')).not.toContain('Tulip');
  }
});

test('the files of a sweep have no secret of its command or of --env', async () => {
  const dir = tempDir();
  const [accepted, junit, report] = [join(dir, 'a.yaml'), join(dir, 'a.xml'), join(dir, 'a.html')];
  const bin = join(import.meta.dirname, '../../bin/replab');
  const script = `until PGPASSWORD=Tulip41 '${bin}' incr visits --as-app; do echo $API_TOKEN; done`;
  await shell().run([
    ...['sweep', '--nodes', '1', '--only', '1:lose-reply', '--env', 'API_TOKEN=Tulip42'],
    ...['--accept', '--accepted', accepted, '--junit', junit, '--report', report],
    ...['--', 'sh', '-c', script, '--password', 'tulip'],
  ]);

  expect(readFileSync(accepted, 'utf8')).toContain('PGPASSWORD=…');
  for (const file of [accepted, junit, report]) expect(readFileSync(file, 'utf8')).not.toMatch(/tulip/i);
});
