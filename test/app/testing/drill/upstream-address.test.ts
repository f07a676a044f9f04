import { expect, test } from 'vitest';
import { readUpstream } from '../../../../src/app/testing/drill/upstream-address.ts';
import { describeError, type ReplabError } from '../../../../src/cluster/control/errors/errors.ts';

const env = { SHOP: ' redis://127.0.0.1:6379\n', EMPTY: '' };

function refusalOf(given: string) {
  try {
    return `took ${readUpstream(given, env).label}`;
  } catch (error) {
    return describeError(error as ReplabError).what;
  }
}

test.for([
  [
    'postgres://app:pw@127.0.0.1:5432/shop?sslmode=require',
    'postgres://app:pw@127.0.0.1:9/shop?sslmode=require',
  ],
  ['postgres://app:p@w@localhost:5432/shop', 'postgres://app:p@w@localhost:9/shop'],
  ['sqlserver://127.0.0.1:1433;password=a@b', 'sqlserver://127.0.0.1:9;password=a@b'],
  ['jdbc:postgresql://[::1]:5432/shop', 'jdbc:postgresql://127.0.0.1:9/shop'],
  ['127.0.0.2:1433', '127.0.0.1:9'],
  ['mongodb://127.0.0.1:27017', 'mongodb://127.0.0.1:9/?directConnection=true'],
  ['mongodb://127.0.0.1:27017/shop?w=1', 'mongodb://127.0.0.1:9/shop?w=1&directConnection=true'],
  ['mongodb://127.0.0.1:27017/?directConnection=false', 'mongodb://127.0.0.1:9/?directConnection=false'],
  ['SHOP', 'redis://127.0.0.1:9'],
  ['$SHOP', 'redis://127.0.0.1:9'],
  ['${SHOP}', 'redis://127.0.0.1:9'],
])('%s becomes %s', ([given, expected]) => {
  expect(readUpstream(given!, env).throughProxy(9)).toBe(expected);
});

test.for([
  ['postgres://app:hunter2@db.example.com:5432/shop', 'only a loopback address'],
  ['postgres://localhost:hunter2@db.example.com:5432/shop', 'only a loopback address'],
  ['postgres://app:hunter2@127.0.0.1.example.com:5432/shop', 'only a loopback address'],
  ['mongodb+srv://app:hunter2@localhost/shop', 'only a loopback address'],
  ['127.999.1.1:5432', 'only a loopback address'],
  ['127.0.0.09:5432', 'only a loopback address'],
  ['0.0.0.0:5432', 'only a loopback address'],
  ['postgres://app:hunter2@127.0.0.1:5432/shop?host=db.example.com', 'would bypass the proxy'],
  ['mongodb://app:hunter2@127.0.0.1:1,127.0.0.1:2/shop', 'no list of hosts'],
  ['postgres://app:hunter2@127.0.0.1/shop', 'needs the port'],
  ['127.0.0.1:65536', 'needs the port'],
  ['Server=127.0.0.1,1433;Password=hunter2', 'needs a URL or HOST:PORT'],
  ['postgres://app:hunter2/x@127.0.0.1:5432/shop', 'write / as %2F'],
  ['postgres://app:…@127.0.0.1:5432/shop', 'Put the password back'],
  ['EMPTY', 'the environment has no EMPTY'],
  ['5432', 'needs a URL or HOST:PORT'],
])('%s is refused, without its password', ([given, reason]) => {
  expect(refusalOf(given!)).toContain(reason);
  expect(refusalOf(given!)).not.toContain('hunter2');
});

test.for([
  ['postgres://app:h%40nter2@127.0.0.1:1/shop', 'h%40nter2, or h@nter2', '…, or …'],
  ['sqlserver://127.0.0.1:1;password=a.b*c', 'a.b*c axbbc', '… axbbc'],
  ['redis://s3cret@127.0.0.1:1', 'AUTH s3cret', 'AUTH …'],
  [
    'postgres://app:pw@127.0.0.1:1/shop',
    'pwd, app:pw@host, password: "pw"',
    'pwd, app:…@host, password: "…"',
  ],
  ['postgres://postgres:postgres@127.0.0.1:1/a', 'postgres://postgres:postgres@a', 'postgres://postgres:…@a'],
  [
    'mysql://app:password@127.0.0.1:1/a',
    'wrong password for PASSWORD=password',
    'wrong password for PASSWORD=…',
  ],
  ['amqp://app:ab%22cd@127.0.0.1:1', JSON.stringify({ secret: 'ab"cd' }), '{"secret":"…"}'],
  ['sqlserver://127.0.0.1:1;password={Ab;tail};a=b', ';password={Ab;tail};a=b', ';password={…};a=b'],
  ['postgres://app:replab@127.0.0.1:1/a', 'replab drill, app:replab@a', 'replab drill, app:…@a'],
  ['postgres://app:swordfish@127.0.0.1:1/a', 'login with swordfish', 'login with …'],
  ['127.0.0.1:1', 'any text', 'any text'],
])('the password of %s is hidden in %j', ([given, text, expected]) => {
  expect(readUpstream(given!, env).hidePassword(text!)).toBe(expected);
});

test("a report keeps replab's own words, even one that is the password", () => {
  const { hideInReport } = readUpstream('postgres://app:crash@127.0.0.1:1/a', env);
  expect(hideInReport('--only crash: postgres://app:crash@a')).toBe('--only crash: postgres://app@a');
});

test.for([
  'postgres://localhost:5432;x@192.0.2.1:5432/x',
  'postgres://localhost:5432;password=x@db/x',
  'postgres://localhost:5432?user=x@db:5432/x',
  'postgres://localhost:5432/x?hostaddr=192.0.2.1',
  'postgres://localhost:5432/x?%68ost=db',
  'postgres://192.0.2.1:5432#@localhost:5432/x',
  'postgres://app:pw@db.example.com:5432,x@localhost:5432/x',
  'postgres://u:p@db,u:p@localhost:5432/x',
  'postgres://localhost:5432?user=me@db',
  'postgres://app:p@db.example.com:5432@localhost:5432/x',
  'postgres://db#@localhost:5432/x',
  'postgres://db:5432#@localhost:5432/x',
  'jdbc:mariadb://db,@localhost:3306/x',
  'jdbc:mariadb://localhost:3306/x?localSocket=/run/mysqld.sock',
  'sqlserver://localhost:1433;x@db',
  'sqlserver://localhost:1433;password=x@192.0.2.1',
  'sqlserver://localhost:1433;failoverPartner=db',
  'sqlserver://localhost:1433; Server Name =db',
  'sqlserver://localhost:1433;server=db',
  'mongodb://localhost:27017/x?proxyHost=db',
  'redis://localhost:6379/0;redis://db/0',
  'redis://localhost:6379/0,db:6379',
  'clickhouse://localhost:9000/x?alt_hosts=db',
  'any://localhost:1/x?standby=db.example.com:1',
  'any://localhost:1/x?standby=[2001:db8::1]',
])('%s names another host', (given) => {
  expect(refusalOf(given)).toContain('would bypass the proxy');
});

test.for([
  'postgres://john.doe:p@ss!.w,r;d#1=:2@localhost:5432/my.db?application_name=my.app&options=-c%20a.b=1',
  'postgres://app:ab#12@127.1.2.3:5432/x?password=p@ss:1&target_session_attrs=any',
  'jdbc:postgresql://localhost:5432/x?targetServerType=primary&loadBalanceHosts=true&socketTimeout=5',
  'jdbc:mysql://localhost:3306/x?serverTimezone=Europe/Oslo&serverVersion=8.0.32.1&localSocketAddress=127.0.0.1',
  'jdbc:sqlserver://localhost:1433;user=me@example.com;password={P@ss;w.rd};applicationName=my.app',
  'sqlserver://localhost:1433;trustServerCertificate=true;hostNameInCertificate=db.example.com',
  'mongodb://localhost:27017/x?serverSelectionTimeoutMS=500&readPreferenceTags=dc:1&tlsAllowInvalidHostnames=true',
  'postgresql://app@localhost:5432/x?load_balance_hosts=disable',
  'amqp://guest:guest@localhost:5672/?vhost=shop',
  'oracle://c##app:pw@localhost:1521/FREE?server=dedicated',
  'jdbc:mysql://localhost:3306/x?connectionAttributes=program:shop,team:1&trustCertificateKeyStoreUrl=classpath://ks.jks',
  'mysql://localhost:3306/x?localAddress=0.0.0.0',
  'sqlserver://localhost:1433;ServerSPN=MSSQLSvc/db.example.com:1433',
  'rediss://localhost:6379/0?tls_server_name=db.example.com&transport=tcp',
])('%s names only loopback', (given) => {
  expect(refusalOf(given)).toMatch(/^took /);
});
