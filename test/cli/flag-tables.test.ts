// @module-tag slow
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Chalk } from 'chalk';
import { expect, test } from 'vitest';
import { flagTables } from '../../catalogue/flag-tables.ts';
import { tablesOn } from '../../catalogue/table-places.ts';
import { programFor } from '../../src/cli/program.ts';
import { ROOT } from '../source-files.ts';

const plain = new Chalk({ level: 0 });
const silent = { out() {}, err() {}, paint: plain, paintErr: plain, columns: 100, width: 100 };
const program = await programFor([], { ...silent, watched: false, momus: 'momus' }, () => {});
const onPage = tablesOn(readFileSync(join(ROOT, 'docs/cli.md'), 'utf8'), 'flags of momus');

test.each([...flagTables(program)])(
  'docs/cli.md lists the flags of momus %s as they are declared; npm run docs -- flags writes them',
  (command, table) => {
    expect(onPage.get(command)?.split('\n')).toEqual(table.split('\n'));
  },
);
