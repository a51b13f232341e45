import { execa } from 'execa';
import { findProgram } from '../programs/search-path.ts';

/** The Debian packages that are installed here. */
export async function installedPackages(): Promise<string[]> {
  // biome-ignore lint/suspicious/noTemplateCurlyInString: it is dpkg that fills it in
  const format = '${db:Status-Status} ${binary:Package}\n';
  const lines = await linesOf('dpkg-query', '--show', `--showformat=${format}`);
  return lines.flatMap((line) => /^installed (.*)/.exec(line)?.[1] ?? []);
}

/** The services that run now, as systemd names them but without `.service`; none where there is no systemd. */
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
 * Sees to it that no service of these packages is started with the machine. Debian enables each when its package is first
 * installed, and leaves it alone ever after. Gives the names of those that were enabled.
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
  // Links of System V, which systemd heeds too where a service has no unit.
  for (const script of scripts) await linesOf('update-rc.d', script, 'disable');
  return [...enabled, ...scripts.filter((script) => !units.includes(`${script}.service`))];
}

/** The output of a program; empty where it is missing or fails. */
async function linesOf(program: string, ...args: string[]): Promise<string[]> {
  const path = findProgram(program);
  if (path === null) return [];
  const { stdout } = await execa(path, args, { stdin: 'ignore', env: { LC_ALL: 'C' }, reject: false });
  return stdout.split('\n').filter((line) => line !== '');
}
