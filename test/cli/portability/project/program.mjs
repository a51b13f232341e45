import { createHash } from 'node:crypto';
import { readdirSync, realpathSync, statSync } from 'node:fs';

const seen = [
  ...[import.meta.url, import.meta.resolve('momus'), process.cwd(), process.argv, new Error().stack],
  ...[realpathSync('data/a.txt'), statSync('data/a.txt').ino, readdirSync('.'), readdirSync('/tmp')],
];
// Histories replace real paths, but cannot do so in a hash.
console.log(createHash('sha256').update(JSON.stringify(seen)).digest('hex'));
