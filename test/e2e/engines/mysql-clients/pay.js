// Pays once, and repeats the transaction if the connection breaks. With `fixed`, a key makes the repeat harmless.
import mysql from 'mysql2/promise';

if (!process.env.DATABASE_URL) throw new Error('DATABASE_URL is empty');
const request = process.argv[2] === 'fixed' ? 'r1' : null;

for (let attempt = 1; ; attempt += 1) {
  const connection = await mysql.createConnection(process.env.DATABASE_URL);
  connection.on('error', () => {});
  try {
    await connection.beginTransaction();
    await connection.execute('insert ignore into `payments` (request, amount) values (?, ?)', [request, 10]);
    await connection.commit();
    break;
  } catch (error) {
    if (attempt === 2) throw error;
  } finally {
    connection.destroy();
  }
}
