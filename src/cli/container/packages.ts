import { existsSync, mkdirSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { UsageError } from '../../core/errors/usage-error.ts';
import { type FileLock, lockFile } from '../../store/file-lock.ts';
import { lastLines } from '../../worlds/servers/crash-cause.ts';
import { type Computer, type User, userFlag } from './computer.ts';
import { Container } from './container.ts';
import { variableFlags } from './environment.ts';
import { IMAGE_NAME, type Note } from './image.ts';
import { bindFlag, bindFlags, volumeFlag } from './mounts.ts';
import { containerPath, pathsOf } from './paths.ts';
import { BASE_SECURITY_FLAGS } from './privileges.ts';
import { hashOf, type Project } from './projects.ts';

/** The computer, image and user for which packages are installed. */
export interface InstallTarget {
  readonly computer: Computer;
  readonly client: string;
  readonly image: string;
  /** A hash of the Node image and the tools added to it. Native builds depend on both. */
  readonly builtFor: string;
  readonly owner: User;
}

/** The home directory during installation, which holds the user's `.npmrc`, and the location of npm's cache. */
const HOME = '/tmp';
const NPM_CACHE = '/momus/npm';

const VARIABLES = {
  HOME,
  CI: 'true',
  npm_config_cache: NPM_CACHE,
  npm_config_prefer_offline: 'true',
  npm_config_audit: 'false',
  npm_config_fund: 'false',
  npm_config_update_notifier: 'false',
};

const LAST_LINES = 12;

/** Polling interval for the lock, in ms. */
const POLL_INTERVAL = 200;

/**
 * Builds the flags that mount a volume with Linux packages over each `node_modules` of a project. The packages cannot be
 * part of the image, because the project's mount would hide them. Volumes are named by path, not by lockfile, so a new
 * lockfile leaves no stale volume.
 */
export function packageFlags({ moduleDirectories }: Project, { computer, owner }: InstallTarget): string[] {
  return moduleDirectories.flatMap((directory) => {
    // Create the mount point here, or the engine would create it as root.
    mkdirSync(directory, { recursive: true });
    return volumeFlag(
      `${IMAGE_NAME}-packages-${hashOf(directory, owner)}`,
      containerPath(directory, computer.platform),
    );
  });
}

/**
 * Returns the path of the stamp file, which an installation writes last, and the text that it has if the packages are up
 * to date.
 */
export function stampOf(
  { moduleDirectories, hash }: Project,
  { computer, builtFor }: InstallTarget,
): { file: string; text: string } {
  return {
    file: `${containerPath(moduleDirectories[0]!, computer.platform)}/.momus-made-of`,
    text: hashOf(hash, builtFor),
  };
}

/** Installs a project's packages into its volumes, unless another process has just done so. Rejects with a `UsageError`. */
export async function installPackages(project: Project, target: InstallTarget, note: Note): Promise<void> {
  const lock = await acquireLock(project, target, note);
  try {
    // The project must be writable, because package managers chmod the executables of workspaces and linked directories in
    // place.
    const didInstall = await inContainer(project, target, true, (shell) =>
      install(shell, project, target, note),
    );
    // Install scripts get a read-only project, so that Linux builds cannot overwrite the host's builds.
    if (didInstall)
      await inContainer(project, target, false, (shell) => runScripts(shell, project, target, note));
  } finally {
    lock.release();
  }
}

/**
 * Runs commands in the installation container. Each function returns the last lines of output on failure, and undefined
 * on success.
 */
interface Shell {
  readonly isUpToDate: boolean;
  run(command: readonly string[]): Promise<string[] | undefined>;
  asRoot(command: readonly string[]): Promise<string[] | undefined>;
}

/** Installs the packages if they are out of date. Returns whether it did. */
async function install(shell: Shell, project: Project, target: InstallTarget, note: Note): Promise<boolean> {
  if (shell.isUpToDate) return false;
  const { root, moduleDirectories } = project;
  note(`installing the packages of ${root} for Linux; later runs reuse them`);
  const volumes = moduleDirectories.map((directory) => containerPath(directory, target.computer.platform));
  const failure =
    (await shell.asRoot(['chown', userFlag(target.owner), ...volumes])) ??
    (await shell.run(['rm', '-f', stampOf(project, target).file])) ??
    (await shell.run(project.install));
  if (failure === undefined) return true;
  throw new UsageError([
    `the packages of ${root} could not be installed in the container (${project.install.join(' ')}):`,
    ...failure,
    'the lockfile has to match package.json, and the engine has to reach your registry',
  ]);
}

/** Runs the install scripts. A failure is only a warning, because most tests never load the affected package. */
async function runScripts(shell: Shell, project: Project, target: InstallTarget, note: Note): Promise<void> {
  const failure = await shell.run(project.rebuild);
  if (failure !== undefined) {
    note('an install script failed in the container, so native addons may be missing there:');
    for (const line of failure) note(line);
    note(
      'if one has to be compiled, add "momus": { "container": { "packages": ["g++", "make", "python3"] } } to package.json',
    );
  }
  const { text, file } = stampOf(project, target);
  await shell.run(['sh', '-c', 'printf %s "$0" >"$1"', text, file]);
}

/** Calls `act` with a container that has network access, the project and the user's npm settings. */
async function inContainer<T>(
  project: Project,
  target: InstallTarget,
  isWritable: boolean,
  act: (shell: Shell) => Promise<T>,
): Promise<T> {
  const { computer, client, image, owner } = target;
  const stamp = stampOf(project, target);
  const flags = [
    ...[...BASE_SECURITY_FLAGS, '--cap-add', 'CHOWN', '--tmpfs', `${NPM_CACHE}:mode=1777,exec`],
    ...bindFlags(
      [project.root, ...project.local].map((path) => ({ path, isWritable })),
      computer.platform,
    ),
    ...packageFlags(project, target),
    ...npmFlags(computer),
  ];
  const asOwner = [
    ...['--user', userFlag(owner), '--workdir', containerPath(project.root, computer.platform)],
    ...variableFlags(VARIABLES, npmVariables(computer)),
  ];
  const container = await Container.start({ client, image, flags, reads: [stamp.file] });
  const runWith = (execFlags: readonly string[]) => async (command: readonly string[]) => {
    const { failed, all = '' } = await container.exec(execFlags, command, { stdin: 'ignore', all: true });
    return failed ? lastLines(all, LAST_LINES).map((line) => `  ${line}`) : undefined;
  };
  try {
    return await act({
      isUpToDate: container.texts[0] === stamp.text,
      run: runWith(asOwner),
      asRoot: runWith([]),
    });
  } finally {
    await container.close();
  }
}

/**
 * Builds the mounts for npm's cache, so that only Linux packages are downloaded, and for `.npmrc`, which configures
 * private registries. Tests see neither.
 */
function npmFlags({ platform, env, home }: Computer): string[] {
  const paths = pathsOf(platform);
  const defaultCache =
    platform === 'win32' ? paths.join(env.LOCALAPPDATA ?? home, 'npm-cache') : paths.join(home, '.npm');
  const cache = paths.join(env.npm_config_cache ?? defaultCache, '_cacache');
  const npmrc = env.npm_config_userconfig ?? paths.join(home, '.npmrc');
  return [
    ...(existsSync(cache) ? bindFlag({ path: cache, isWritable: true }, `${NPM_CACHE}/_cacache`) : []),
    ...(existsSync(npmrc) ? bindFlag({ path: npmrc, isWritable: false }, `${HOME}/.npmrc`) : []),
  ];
}

/** Lists the environment variables that configure the registry, and the tokens that `.npmrc` files commonly refer to. */
function npmVariables({ env }: Computer): string[] {
  return Object.keys(env).filter((name) =>
    /^(npm_config_(registry|offline)|NPM_TOKEN|NODE_AUTH_TOKEN)$/i.test(name),
  );
}

/** Waits for the project's lock, because concurrent installations would corrupt the volume. */
async function acquireLock({ root }: Project, { owner }: InstallTarget, note: Note): Promise<FileLock> {
  const file = join(tmpdir(), `${IMAGE_NAME}-${hashOf(root, owner)}.lock`);
  for (let attempts = 0; ; attempts++) {
    const lock = lockFile(file, String(process.pid));
    if (lock !== undefined) return lock;
    if (attempts === 0) note(`waiting for another Momus process to install the packages of ${root}`);
    await setTimeout(POLL_INTERVAL);
  }
}
