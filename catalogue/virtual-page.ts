import { readFileSync, writeFileSync } from 'node:fs';
import { refusalTable, refusedArgumentTable } from './refusals.ts';
import { withTables } from './table-places.ts';

/** `npm run docs -- refusals`: writes the table of refused system calls in catalogue/system-calls.md from their handlers. */

const PAGE = 'catalogue/system-calls.md';

const tables = new Map([
  ['programs', refusalTable()],
  ['arguments', refusedArgumentTable()],
]);
writeFileSync(PAGE, withTables(readFileSync(PAGE, 'utf8'), tables, 'refused to'));
