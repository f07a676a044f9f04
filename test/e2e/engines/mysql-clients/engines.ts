import { isEngineInstalled } from '../installed.ts';

/** The installed engines that speak the protocol of MySQL. */
export const mysqlEngines: string[] = [];
for (const name of ['mariadb', 'mysql']) if (await isEngineInstalled(name)) mysqlEngines.push(name);
