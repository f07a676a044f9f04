import { expect, test } from 'vitest';
import { parseNamedUrl, writeNamedUrl } from '../../../src/app/commands/clusters/env-option.ts';
import { reformatUrl } from '../../../src/app/commands/clusters/url-formats.ts';
import { findEngine } from '../../../src/engines/engines.ts';

test.for([
  ['postgres', 'hosts', 'leader', 'x://u:p@h:1,h:2/d?target_session_attrs=read-write'],
  ['postgres', 'hosts', 'replicas', 'x://u:p@h:2,h:1/d?target_session_attrs=prefer-standby'],
  ['postgres', 'jdbc', null, 'jdbc:postgresql://h:9/d?user=u&password=p'],
  [
    'postgres',
    'jdbc-hosts',
    'leader',
    'jdbc:postgresql://h:1,h:2/d?user=u&password=p&targetServerType=primary',
  ],
  ['mariadb', 'jdbc-hosts', 'leader', 'jdbc:mariadb:sequential://h:2,h:1/d?user=u&password=p'],
  ['mysql', 'jdbc', null, 'jdbc:mysql://h:9/d?user=u&password=p'],
  ['mysql', 'jdbc-hosts', 'leader', 'jdbc:mysql://h:2,h:1/d?user=u&password=p&failOverReadOnly=false'],
  ['mariadb', 'go', null, 'u:p@tcp(h:9)/d'],
  ['postgres', 'go', null, 'x://u:p@h:9/d'],
  ['etcd', 'hosts', 'leader', 'x://u:p@h:2/d,x://u:p@h:1/d'],
  ['etcd', 'hosts', 'replicas', 'x://u:p@h:2/d'],
] as const)('%s: --format %s for %s', ([engine, format, role, url]) => {
  const choice = role && { role, all: ['h:1', 'h:2'], fitting: ['h:2'] };
  expect(reformatUrl('x://u:p@h:9/d', format, findEngine(engine)!.urlForms ?? {}, choice)).toBe(url);
});

test.for([
  ['jdbc,mysql://', 'jdbc:mariadb://h:1/d', 'jdbc:mysql://h:1/d'],
  ['jdbc,jdbc:mysql://', 'jdbc:mariadb://h:1/d', 'jdbc:mysql://h:1/d'],
  ['hosts,valkey://', 'redis://h:1,redis://h:2', 'valkey://h:1,valkey://h:2'],
  ['sentinel,sentinel://', 'redis://h:1 redis://h:2', 'sentinel://h:1,sentinel://h:2'],
  ['celery', 'redis://u:p@h:1 redis://u:p@h:2', 'sentinel://u:p@h:1;sentinel://u:p@h:2'],
  ['replicas,port', 'x://u:p@h:9/d', '9'],
  ['database', 'x://u:p@h:9/a%20b', 'a b'],
  ['password', 'x://h:9', ''],
  ['sentinel,password', 'x://u:p@h:1 x://u:p@h:2', 'p'],
] as const)('--env A=%s', ([which, lines, value]) => {
  expect(writeNamedUrl(parseNamedUrl(`A=${which}`), lines.split(' '))).toBe(value);
});

test.for(['host,port', 'jdbc,host', 'port,x://'])('--env A=%s is refused', (which) => {
  expect(() => parseNamedUrl(`A=${which}`)).toThrow(/only one part|without a format/);
});
