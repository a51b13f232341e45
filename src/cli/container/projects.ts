import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, realpathSync } from 'node:fs';
import { dirname, join, resolve, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { z } from 'zod';
import { UsageError } from '../../core/errors/usage-error.ts';

/** A directory with a `package.json`. Its packages are reinstalled for Linux, since the host's packages may contain native code. */
export interface Project {
  readonly root: string;
  /** The `node_modules` directories of the project and its workspaces. Empty if it has no dependencies. */
  readonly moduleDirectories: readonly string[];
  /** `install` installs the packages without running their scripts, and `rebuild` runs the scripts. */
  readonly install: readonly string[];
  readonly rebuild: readonly string[];
  /** The targets of the project's `file:` and `link:` dependencies. */
  readonly local: readonly string[];
  /** A hash of everything that determines the project's packages. */
  readonly hash: string;
  readonly settings: ImageSettings;
}

const SETTINGS = z.strictObject({
  image: z
    .string()
    .regex(/^\w[\w.:/@-]*$/, 'is not a valid image name')
    .optional(),
  packages: z
    .array(z.string().regex(/^[a-z0-9][a-z0-9+.-]+$/, 'is not a valid Debian package name'))
    .optional(),
});

/** `momus.container` in `package.json`: a different Node base image, and extra Debian packages. */
export type ImageSettings = z.infer<typeof SETTINGS>;

type Dependencies = Readonly<Record<string, string>>;

interface Manifest {
  readonly dependencies?: Dependencies;
  readonly devDependencies?: Dependencies;
  readonly optionalDependencies?: Dependencies;
  readonly workspaces?: unknown;
  readonly packageManager?: string;
  readonly momus?: { readonly container?: unknown };
}

const LOCKFILES = ['package-lock.json', 'npm-shrinkwrap.json', 'pnpm-lock.yaml', 'yarn.lock'];

/** Maximum directory depth at which workspaces are found. */
const MAX_WORKSPACE_DEPTH = 4;

/** Finds the project, or workspace root, that contains a directory. Throws a `UsageError` for an invalid `package.json`. */
export function projectAround(folder: string): Project | undefined {
  const roots = selfAndAncestors(folder).filter((directory) => existsSync(join(directory, 'package.json')));
  const [nearest] = roots;
  if (nearest === undefined) return undefined;
  const lockfileRoot = roots.find((root) => lockfileOf(root) !== undefined);
  return projectAt(lockfileRoot !== undefined && hasWorkspaces(lockfileRoot) ? lockfileRoot : nearest);
}

/**
 * Locates the running Momus. `folder` is the directory of the Momus package. `project` is the project that has it as a
 * dependency, or the package itself if there is no such project.
 */
export function locateMomus(folder = fileURLToPath(new URL('../../../..', import.meta.url))): {
  readonly project: Project;
  readonly folder: string;
} {
  const packageDirectory = resolve(folder);
  const [dependent = packageDirectory] = packageDirectory.split(`${sep}node_modules${sep}`);
  // Momus runs from its checkout or from a global installation.
  if (dependent === packageDirectory || !existsSync(join(dependent, 'package.json')))
    return {
      project: projectAt(packageDirectory, dependent === packageDirectory ? [] : ['--omit=dev']),
      folder: packageDirectory,
    };
  // Prefer the symlink, because pnpm's real directory name depends on the platform.
  const link = join(dependent, 'node_modules', 'momus');
  return {
    project: projectAround(dependent)!,
    folder: existsSync(link) && realpathSync(link) === packageDirectory ? link : packageDirectory,
  };
}

function projectAt(root: string, flags: readonly string[] = []): Project {
  const manifest = manifestOf(root);
  const lockfile = lockfileOf(root);
  const versionSpecifiers = Object.values({
    ...manifest.dependencies,
    ...manifest.devDependencies,
    ...manifest.optionalDependencies,
  });
  const isMonorepo = hasWorkspaces(root);
  const moduleDirectories = [
    ...(isMonorepo || versionSpecifiers.length > 0 ? [join(root, 'node_modules')] : []),
    ...(isMonorepo ? workspaceModuleDirectories(root, MAX_WORKSPACE_DEPTH) : []),
  ];
  const local = versionSpecifiers
    .flatMap((version) => /^(?:file|link):(.+)/.exec(version)?.[1] ?? [])
    .map((path) => resolve(root, path));
  const { install, rebuild } = commandsFor(root, lockfile, manifest);
  const texts = ['package.json', lockfile ?? []].flat().map((name) => readFileSync(join(root, name), 'utf8'));
  return {
    root,
    moduleDirectories,
    install: [...install, ...flags],
    rebuild,
    local: local.filter((path) => existsSync(path)),
    hash: hashOf(texts, moduleDirectories),
    settings: settingsOf(root, manifest),
  };
}

function commandsFor(
  root: string,
  lockfile: string | undefined,
  { packageManager = '' }: Manifest,
): Pick<Project, 'install' | 'rebuild'> {
  // The image has only npm, so other package managers are fetched with npx.
  const viaNpx = (name: string, defaultVersion: string) => {
    const [, version = defaultVersion] = new RegExp(`^${name}@([\\w.-]+)`).exec(packageManager) ?? [];
    return ['npx', '--yes', `${name}@${version}`];
  };
  if (lockfile === 'pnpm-lock.yaml') {
    const pnpm = [...viaNpx('pnpm', '10'), '--config.store-dir=/tmp/pnpm'];
    return {
      install: [...pnpm, 'install', '--frozen-lockfile', '--ignore-scripts'],
      rebuild: [...pnpm, 'rebuild'],
    };
  }
  const rebuild = ['npm', 'rebuild', '--no-bin-links'];
  if (lockfile === 'yarn.lock') {
    if (/^__metadata:/m.test(readFileSync(join(root, lockfile), 'utf8')))
      throw new UsageError(
        `${join(root, lockfile)}: the container can't install packages with Yarn 2 or later; npm install --package-lock-only writes a supported lockfile`,
      );
    return {
      install: [...viaNpx('yarn', '1'), 'install', '--frozen-lockfile', '--ignore-scripts'],
      rebuild,
    };
  }
  const npm = lockfile === undefined ? ['install', '--no-package-lock'] : ['ci'];
  return { install: ['npm', ...npm, '--include=optional', '--ignore-scripts'], rebuild };
}

function settingsOf(root: string, { momus }: Manifest): ImageSettings {
  const { data, error } = SETTINGS.safeParse(momus?.container ?? {});
  if (error === undefined) return data;
  const file = join(root, 'package.json');
  throw new UsageError(
    error.issues.map(
      ({ path, message }) => `${file}: ${['momus', 'container', ...path].join('.')}: ${message}`,
    ),
  );
}

function manifestOf(root: string): Manifest {
  const file = join(root, 'package.json');
  try {
    // `trimStart` removes the byte order mark that Windows editors may add.
    return { ...JSON.parse(readFileSync(file, 'utf8').trimStart()) };
  } catch (cause) {
    throw new UsageError(`${file}: can't be read: ${(cause as Error).message}`, { cause });
  }
}

function lockfileOf(root: string): string | undefined {
  return LOCKFILES.find((name) => existsSync(join(root, name)));
}

function hasWorkspaces(root: string): boolean {
  return manifestOf(root).workspaces !== undefined || existsSync(join(root, 'pnpm-workspace.yaml'));
}

/** Lists the `node_modules` directories of the workspaces below a directory. Projects with their own lockfile are skipped. */
function workspaceModuleDirectories(folder: string, depth: number): string[] {
  if (depth === 0) return [];
  return readdirSync(folder, { withFileTypes: true })
    .filter((entry) => entry.isDirectory() && entry.name !== 'node_modules' && !entry.name.startsWith('.'))
    .map(({ name }) => join(folder, name))
    .filter((child) => lockfileOf(child) === undefined)
    .sort()
    .flatMap((child) => [
      ...(['package.json', 'node_modules'].every((name) => existsSync(join(child, name)))
        ? [join(child, 'node_modules')]
        : []),
      ...workspaceModuleDirectories(child, depth - 1),
    ]);
}

function selfAndAncestors(folder: string): string[] {
  return dirname(folder) === folder ? [folder] : [folder, ...selfAndAncestors(dirname(folder))];
}

/** Returns a short hash of plain data, for the names of images and volumes. */
export function hashOf(...parts: readonly unknown[]): string {
  return createHash('sha256').update(JSON.stringify(parts)).digest('hex').slice(0, 16);
}
