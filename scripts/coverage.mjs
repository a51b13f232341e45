// `npm run coverage -- [ARGUMENT ...]`: runs vitest with these arguments, and reports the lines that any of its processes executed.
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { execaSync } from 'execa';

const ROOT = join(import.meta.dirname, '..');
const run = execaSync({ cwd: ROOT, preferLocal: true, stdio: 'inherit', reject: false });

try {
  // c8 attributes the lines of bundled modules wrongly.
  const built = run('node', ['scripts/setup.mjs', '--build', '--unbundled']);
  const { exitCode } = built.failed
    ? built
    : run('c8', ['vitest', 'run', '--project=!e2e*', ...process.argv.slice(2)]);
  process.exitCode = exitCode ?? 1;
} finally {
  // The next command builds the bundles again.
  rmSync(join(ROOT, 'dist/.built'), { force: true });
}
