import { existsSync, readFileSync, statSync } from 'node:fs';
import { dirname, join, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { execa } from 'execa';
import { UsageError } from '../../core/errors/usage-error.ts';
import type { NpmPackage } from '../../core/world/process-deployment.ts';
import { npmInstall } from './npm-packages.ts';

/** Returns the project in whose node_modules `file` lies, or null if Momus runs from its own checkout. */
export function projectAround(file: string): string | null {
  const end = file.lastIndexOf(`${sep}node_modules${sep}`);
  return end < 0 ? null : file.slice(0, end);
}

/**
 * Installs packages next to Momus. npm runs as the project's owner, so that no files end up owned by root. Throws a
 * `UsageError` on failure.
 */
export async function installBeside(packages: readonly NpmPackage[]): Promise<void> {
  const project = projectAround(fileURLToPath(import.meta.url));
  const manualHint = `install by hand: ${npmInstall(packages)}`;
  if (project === null) throw new UsageError(`doctor --install: Momus runs from its checkout; ${manualHint}`);
  const isGlobal = !existsSync(join(project, 'package.json'));
  // Prefer the npm that came with this Node.js.
  const npm = join(dirname(process.execPath), 'npm');
  const names = packages.map(({ name, version }) => `${name}@${version}`);
  const { uid, gid } = statSync(project);
  const result = await execa(
    existsSync(npm) ? npm : 'npm',
    ['install', '--no-audit', '--no-fund', ...(isGlobal ? ['--global'] : []), ...names],
    {
      cwd: project,
      uid,
      gid,
      env: environmentOf(uid, project),
      extendEnv: false,
      stdio: ['ignore', 2, 2],
      reject: false,
    },
  );
  if (result.exitCode !== 0)
    throw new UsageError(
      `doctor --install: npm could not install ${names.join(', ')}, see above; ${manualHint}`,
    );
}

/**
 * Returns the environment for npm. It drops the settings that npx exported for root, so that npm uses the project
 * owner's configuration and cache.
 */
function environmentOf(uid: number, project: string): NodeJS.ProcessEnv {
  const inherited = Object.entries(process.env).filter(([name]) => !ROOT_NPM_SETTINGS.test(name));
  const users = readFileSync('/etc/passwd', 'utf8').split('\n');
  const home = users.map((line) => line.split(':')).find(([, , id]) => id === String(uid))?.[5];
  return { ...Object.fromEntries(inherited), HOME: home !== undefined && existsSync(home) ? home : project };
}

const ROOT_NPM_SETTINGS = /^npm_config_(cache|userconfig|globalconfig|prefix|local_prefix|global_prefix)$/i;
