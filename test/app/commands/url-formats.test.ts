import { expect, test } from 'vitest';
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
  ['etcd', 'hosts', 'leader', 'x://u:p@h:2/d,x://u:p@h:1/d'],
  ['etcd', 'hosts', 'replicas', 'x://u:p@h:2/d'],
] as const)('%s: --format %s for %s', ([engine, format, role, url]) => {
  const choice = role && { role, all: ['h:1', 'h:2'], fitting: ['h:2'] };
  expect(reformatUrl('x://u:p@h:9/d', format, findEngine(engine)!.urlForms ?? {}, choice)).toBe(url);
});
