// Fails unless the server shows each user their own profile.
import pg from 'pg';

const { PORT, DATABASE_URL } = process.env;
if (!PORT || !DATABASE_URL) throw new Error("Run this check with `replab drill --verify 'node check.js'`.");

const pool = new pg.Pool({ connectionString: DATABASE_URL });
const { rows } = await pool.query('SELECT id, email FROM users ORDER BY id');
await pool.end();

for (const { id, email } of rows) {
  const response = await fetch(`http://127.0.0.1:${PORT}/users/${id}`);
  const profile = await response.json();
  if (profile.email !== email) {
    console.error(`${email} has id ${id}, and sees the profile of ${profile.email}`);
    process.exit(1);
  }
}
