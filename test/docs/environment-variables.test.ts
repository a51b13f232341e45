import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { ROOT, sourceFiles } from '../source-files.ts';

/** Variables that Momus sets for its own use. The manual does not list them. */
const INTERNAL = [
  'MOMUS_CALLED_AS',
  'MOMUS_ENGINE_OUTSIDE',
  'MOMUS_FALLBACKS',
  'MOMUS_INSTALLING',
  'MOMUS_PROGRAM',
  'MOMUS_RUN',
  'MOMUS_STOP_FILE',
  'MOMUS_TELLS_TO',
];

/** The directories of the published code. */
const PRODUCT = ['bin', 'checkers', 'histories', 'nemeses', 'src', 'workloads'];

const inSource = variablesIn(sourceFiles(...PRODUCT).map(({ text }) => text));
const known = [...documentedVariables(), ...INTERNAL];

test('every MOMUS_ variable in the source is listed in docs/cli.md or marked internal', () => {
  expect(inSource.filter((name) => !known.includes(name))).toEqual([]);
});

test('every listed or internal MOMUS_ variable is in the source', () => {
  expect(known.filter((name) => !inSource.includes(name))).toEqual([]);
});

/** The variables in the first column of the tables under "Environment variables". */
function documentedVariables(): string[] {
  const sections = readFileSync(join(ROOT, 'docs/cli.md'), 'utf8').split(/^## /m);
  const section = sections.find((text) => text.startsWith('Environment variables\n')) ?? '';
  return variablesIn(section.match(/^\|[^|]*/gm) ?? []);
}

function variablesIn(texts: readonly string[]): string[] {
  return [...new Set(texts.flatMap((text) => text.match(/\bMOMUS_[A-Z0-9_]+/g) ?? []))];
}
