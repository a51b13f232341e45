import { readFileSync, writeFileSync } from 'node:fs';
import { programFor } from '../src/cli/program.ts';
import { processTerminal } from '../src/cli/terminal/terminal.ts';
import { flagTables } from './flag-tables.ts';
import { withTables } from './table-places.ts';

/** `npm run docs -- flags`: writes the tables of docs/cli.md from the flags that the commands declare. */

const PAGE = 'docs/cli.md';

const program = await programFor([], processTerminal(), () => {});
writeFileSync(PAGE, withTables(readFileSync(PAGE, 'utf8'), flagTables(program), 'flags of momus'));
