// Finds the commit from which Momus is built. Each run records it, so that a diverging replay can say that Momus changed.
import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

/** The commit of the checkout or archive at `root`, with `-dirty` if one of `sources` has uncommitted changes; null if it is unknown. */
export function commitOf(root, sources) {
  // Without a .git of its own, Git would name the commit of a project around it.
  if (!existsSync(join(root, '.git'))) return archivedCommit(join(root, 'scripts/archived-commit.txt'));
  const git = (...args) => {
    const { status, stdout } = spawnSync('git', ['--no-optional-locks', ...args], {
      cwd: root,
      encoding: 'utf8',
    });
    return status === 0 ? stdout.trim() : null;
  };
  const commit = git('rev-parse', 'HEAD');
  return commit && (git('status', '--porcelain', '--', ...sources) ? `${commit}-dirty` : commit);
}

function archivedCommit(file) {
  const text = existsSync(file) ? readFileSync(file, 'utf8').trim() : '';
  return /^[0-9a-f]+$/.test(text) ? text : null;
}
