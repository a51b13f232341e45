import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { UsageError } from '../../core/errors/usage-error.ts';
import type { NpmPackage } from '../../core/world/process-deployment.ts';

/** A package that a system needs, and the version that is there; null where there is none. */
export interface FoundPackage {
  readonly package: NpmPackage;
  readonly version: string | null;
}

/** The test runner. Older ones take no options of a test before its function. */
export const VITEST: NpmPackage = { name: 'vitest', version: '4.1.12', oldest: '1.3.0' };

export function examinePackage(one: NpmPackage): FoundPackage {
  return { package: one, version: installedVersion(one) };
}

/** The version of a package that Momus finds beside itself; null where there is none. */
export function installedVersion({ name }: NpmPackage): string | null {
  return versionFrom(import.meta.url, name);
}

/** The version of a package that a file would import; null where none is found. */
export function versionFrom(file: string, name: string): string | null {
  const require = createRequire(file);
  // A package may not export its package.json, so its folder is looked for first.
  for (const folder of require.resolve.paths(name) ?? []) {
    try {
      const { version } = JSON.parse(readFileSync(join(folder, name, 'package.json'), 'utf8'));
      return String(version);
    } catch {
      // The next folder may have it.
    }
  }
  try {
    // Yarn's Plug'n'Play has no such folders.
    return String(require(`${name}/package.json`).version);
  } catch {
    return null;
  }
}

/** The command that brings packages. */
export function npmInstall(packages: readonly NpmPackage[]): string {
  return `npm install ${packages.map(({ name, version }) => `${name}@${version}`).join(' ')}`;
}

/** Throws a `UsageError` that says how to get them where packages of a system are missing, or too old for it. */
export function refuseMissing(system: string, packages: readonly NpmPackage[] = []): void {
  const absent = packages.filter((one) => installedVersion(one) === null);
  if (absent.length > 0) {
    const list = absent.map(({ name }) => name).join(', ');
    throw new UsageError(
      `${system} needs the npm package${absent.length > 1 ? 's' : ''} ${list}: ${npmInstall(absent)}`,
    );
  }
  refuseOld(system, packages);
}

/** Throws a `UsageError` where one of the packages is there, but older than `what` needs. */
export function refuseOld(what: string, packages: readonly NpmPackage[]): void {
  const old = packages.map(examinePackage).filter(isTooOld);
  if (old.length === 0) return;
  const list = old.map(
    ({ package: { name, oldest }, version }) => `${name} ${oldest} or newer, and ${version} is installed`,
  );
  throw new UsageError(`${what} needs ${list.join('; ')}: ${npmInstall(old.map((one) => one.package))}`);
}

/** Whether a package is there, in a version that doesn't work. Installing never refuses one: it may be there for something else. */
export function isTooOld({ package: { oldest }, version }: FoundPackage): boolean {
  return version !== null && oldest !== undefined && isOlder(version, oldest);
}

/** Whether one version comes before another. */
export function isOlder(version: string, than: string): boolean {
  return version.localeCompare(than, 'en', { numeric: true }) < 0;
}
