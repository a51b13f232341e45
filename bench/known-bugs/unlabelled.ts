import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { ROOT } from '../as-user.ts';

/** Git does not ignore it, so that a failure is noticed. A new file in `bench` would cause a rebuild, which discards the kept measurements. */
const UNLABELLED = join(ROOT, 'unlabelled-failures');

/** Copies the spec of a stored failure that matches no listed bug. `origin` names the benchmark and its row. Returns the new file. */
export function saveUnlabelled(store: string, run: string, origin: string, directory = UNLABELLED): string {
  const file = join(directory, `${basename(store)}-${run}.yaml`);
  const spec = readFileSync(join(store, 'runs', run, 'spec.yaml'), 'utf8');
  mkdirSync(directory, { recursive: true });
  writeFileSync(file, `${spec}# Found by: npm run bench -- ${origin}\n`);
  return file;
}
