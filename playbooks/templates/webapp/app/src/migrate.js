// @ts-check
// Applies each file in migrations/ once. With --check, it only exits with code 1 if a migration is pending.
import { readdirSync, readFileSync } from 'node:fs';
import { query } from './database.js';

const isCheck = process.argv.includes('--check');
if (!isCheck) await query('CREATE TABLE IF NOT EXISTS migrations (name text PRIMARY KEY)');
const applied = await query('SELECT name FROM migrations');

for (const name of readdirSync('migrations').sort()) {
  if (applied.includes(name)) continue;
  if (isCheck) process.exit(1);
  await query(`INSERT INTO migrations VALUES ($$${name}$$); ${readFileSync(`migrations/${name}`, 'utf8')}`);
  console.log(`applied ${name}`);
}
