import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from './source-files.ts';

/** The case of each bug that the README lists, such as `servers/pysyncobj`. Each item must name its directory, in a link or as a path. */
export function readmeCases(readme = readFileSync(join(ROOT, 'README.md'), 'utf8')): string[] {
  const section = readme.split(/^## /m).find((text) => text.startsWith('Bugs that Momus found'));
  const items = section?.match(/^- .*/gm);
  if (!items) throw new Error('the README has no list under "Bugs that Momus found"');
  return items.map((item) => {
    const name = /\bfound\/((?:servers\/|applications\/)?[\w.-]*\w)/.exec(item)?.[1];
    if (name === undefined) throw new Error(`this bug in the README names no directory of found/: ${item}`);
    return name;
  });
}
