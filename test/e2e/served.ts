import { join } from 'node:path';
import { quoteLiterally } from '../../src/lib/shell-words.ts';
import { installed } from '../support/installed.ts';

export const hasClients = () => installed(['redis-cli', 'curl'], 'apt install redis-tools curl');
export const redisCli = 'redis-cli -e --no-auth-warning -u "${REDIS_URL:?}"';
export const sendRequest = 'curl -fsS 127.0.0.1:${PORT:?}';

/** The command of a server that runs `line` for each request. */
export function serveLine(line: string): string {
  return [process.execPath, join(import.meta.dirname, 'fixtures/shell-server.ts'), line]
    .map(quoteLiterally)
    .join(' ');
}
