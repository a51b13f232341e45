import { execa } from 'execa';
import { findProgram } from '../programs/search-path.ts';

/** Lists the installed Debian packages. */
export async function installedPackages(): Promise<string[]> {
  // biome-ignore lint/suspicious/noTemplateCurlyInString: dpkg expands this format
  const format = '${db:Status-Status} ${binary:Package}\n';
  const lines = await linesOf('dpkg-query', '--show', `--showformat=${format}`);
  return lines.flatMap((line) => /^installed (.*)/.exec(line)?.[1] ?? []);
}

/** Lists the active systemd services, without the `.service` suffix. Empty if there is no systemd. */
export async function runningServices(): Promise<string[]> {
  const units = await linesOf(
    'systemctl',
    'list-units',
    '--type=service',
    '--state=active',
    '--plain',
    '--no-legend',
  );
  return units.flatMap((line) => /^(\S+)\.service\s/.exec(line)?.[1] ?? []);
}

/**
 * Prevents the services of these packages from starting at boot, and returns the services that had been enabled. Debian
 * enables a service only on first installation, so upgrades do not undo this.
 */
export async function disableServices(packages: readonly string[]): Promise<string[]> {
  if (packages.length === 0) return [];
  const files = await linesOf('dpkg', '--listfiles', ...packages);
  const units = files.flatMap(
    (file) => /^(?:\/usr)?\/lib\/systemd\/system\/([^/@]+\.(?:service|socket))$/.exec(file)?.[1] ?? [],
  );
  const scripts = files.flatMap((file) => /^\/etc\/init\.d\/([^/]+)$/.exec(file)?.[1] ?? []);
  const enabled: string[] = [];
  for (const unit of new Set(units)) {
    const [state] = await linesOf('systemctl', 'is-enabled', unit);
    if (state !== 'enabled') continue;
    await linesOf('systemctl', 'disable', unit);
    enabled.push(unit);
  }
  // System V init links, which systemd also honours for services without a unit.
  for (const script of scripts) await linesOf('update-rc.d', script, 'disable');
  return [...enabled, ...scripts.filter((script) => !units.includes(`${script}.service`))];
}

/** Returns the output lines of a program, or none if it is missing. Its exit status is ignored. */
async function linesOf(program: string, ...args: string[]): Promise<string[]> {
  const path = findProgram(program);
  if (path === null) return [];
  const { stdout } = await execa(path, args, { stdin: 'ignore', env: { LC_ALL: 'C' }, reject: false });
  return stdout.split('\n').filter((line) => line !== '');
}
