import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { nemesisTables } from '../../catalogue/nemesis-tables.ts';
import { tablesOn } from '../../catalogue/table-places.ts';
import { nemeses } from '../../nemeses/registry.ts';
import { readNemesisParameters } from '../../src/core/spec/nemesis-parameters.ts';
import { parseNemeses } from '../../src/core/spec/nemesis-text.ts';
import { generatorOf } from './schedule.ts';

const page = readFileSync(new URL('../../docs/workloads-and-nemeses.md', import.meta.url), 'utf8');

/** The cells of the table rows below a heading, or above the first one. */
function rowsUnder(heading: string): string[][] {
  const sections = page.split(/^## /m);
  const section = sections.find((text) => text.startsWith(`${heading}\n`)) ?? '';
  return [...section.matchAll(/^\| (.*) \|$/gm)].map(([, cells]) => cells!.split(' | '));
}

test('the page has the tables of all nemeses as they are declared (npm run docs -- pages)', () => {
  expect(tablesOn(page, 'table of')).toEqual(nemesisTables());
});

test('the page explains each kind of partition, of disk trouble and of lies', () => {
  for (const [name, parameter] of [
    ['partition', 'kinds'],
    ['disk', 'kinds'],
    ['byzantine', 'lies'],
  ] as const) {
    const kinds = nemeses[name]!.parameters[parameter];
    const rows = rowsUnder(name);
    const table = rows
      .slice(
        1,
        rows.findIndex(([head]) => head === 'parameter'),
      )
      .map(([kind]) => kind);
    expect(table, name).toEqual(kinds?.type === 'choices' && kinds.of.map((kind) => `\`${kind}\``));
  }
});

test('each example on the page can be run', () => {
  const examples = [...page.matchAll(/--nemesis (\S+)/g)].map(([, text]) => text!);
  expect(examples.length).toBeGreaterThan(15);
  for (const example of examples)
    for (const { name, parameters } of parseNemeses(example))
      generatorOf(name, { parameters: readNemesisParameters(nemeses[name]!, parameters) });
});
