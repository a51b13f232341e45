import { UsageError } from '../../core/errors/usage-error.ts';
import { VERSION } from '../../version.ts';
import type { Computer } from './computer.ts';
import { Container } from './container.ts';
import { CACHE, IMAGE_NAME, imageWith, type Note, nodeImage, nodeImageName } from './image.ts';
import { bindFlags, type Shared, volumeFlag } from './mounts.ts';
import { type InstallTarget, installPackages, packageFlags, stampOf } from './packages.ts';
import { containerPath } from './paths.ts';
import { type ContainerFeatures, ownerIn, privilegeFlags, userFor } from './privileges.ts';
import { hashOf, type ImageSettings, locateMomus, type Project, projectAround } from './projects.ts';
import type { Runner } from './runner.ts';
import { serveEngine } from './serve-engine.ts';

/** A command's requirements for its container. */
export interface ContainerRequirements extends ContainerFeatures {
  /** Debian packages. */
  readonly packages: readonly string[];
  /** The directories of the command's tests. Their projects are mounted in addition to the current directory's project. */
  readonly folders: readonly string[];
  /** Other files and directories that the command reads or writes. */
  readonly shared: readonly Shared[];
  /** Files and directories that the command may create. */
  readonly outputs: readonly string[];
}

/** A ready container, and the path of the `momus` program in it. */
export interface Prepared {
  readonly container: Container;
  readonly program: string;
}

/** Returns the container settings of the project that contains the current directory. */
export function settingsFor({ cwd }: Computer): ImageSettings {
  return projectAround(cwd)?.settings ?? {};
}

/** Starts the container, first building its image and installing its packages if necessary. Rejects with a `UsageError`. */
export async function prepareContainer(
  requirements: ContainerRequirements,
  runner: Runner,
  computer: Computer,
  note: Note,
): Promise<Prepared> {
  const { platform, cwd } = computer;
  const { engine } = runner;
  const momus = locateMomus();
  const projectsOrFolders = [cwd, ...requirements.folders].map((folder) => projectAround(folder) ?? folder);
  const projects = uniqueByRoot([
    ...projectsOrFolders.filter((entry) => typeof entry !== 'string'),
    momus.project,
  ]);
  const roots = projectsOrFolders.map((entry) => (typeof entry === 'string' ? entry : entry.root));
  const shared = [
    ...roots.map((path) => ({ path, isWritable: true })),
    ...[momus.project.root, ...projects.flatMap(({ local }) => local)].map((path) => ({
      path,
      isWritable: false,
    })),
    ...requirements.shared,
  ];
  const binds = bindFlags(shared, platform);

  const { packages: extraPackages = [], ...settings } = settingsFor(computer);
  const node = await nodeImage(engine, nodeImageName(settings), note);
  const image = await imageWith(engine, node, [...requirements.packages, ...extraPackages], note);
  const owner = ownerIn(runner, computer);
  const target: InstallTarget = {
    computer,
    owner,
    image,
    client: engine.client,
    builtFor: hashOf(node.id, extraPackages),
  };

  const user = userFor(requirements, owner);
  const installed = projects.filter(({ moduleDirectories }) => moduleDirectories.length > 0);
  const stamps = installed.map((project) => stampOf(project, target));
  const folder = containerPath(momus.folder, platform);
  const caches = installed.map(({ moduleDirectories }) => `${moduleDirectories[0]}/.cache`);
  // The paths whose new files are chowned to the user. On macOS and Windows, the engine's virtual machine already does that in
  // shared directories.
  const pathsToChown = [...caches, ...(platform === 'linux' ? [...roots, ...requirements.outputs] : [])];
  const start = () =>
    Container.start({
      client: engine.client,
      image,
      flags: [
        ...privilegeFlags(requirements, owner),
        ...binds,
        ...installed.flatMap((project) => packageFlags(project, target)),
        ...volumeFlag(`${IMAGE_NAME}-cache-${user.uid}`, CACHE),
      ],
      reads: [`${folder}/package.json`, ...stamps.map(({ file }) => file)],
      handsBack:
        user.uid === owner.uid
          ? undefined
          : { paths: pathsToChown.map((path) => containerPath(path, platform)), to: owner },
      answer: (request, container) => serveEngine(engine, request, container),
    });

  let container = await start();
  const stale = installed.filter((_, i) => container.texts[i + 1] !== stamps[i]!.text);
  if (stale.length > 0) {
    await container.close();
    for (const project of stale) await installPackages(project, target, note);
    container = await start();
  }
  const { version } = JSON.parse(container.texts[0] ?? '{}') as { version?: string };
  if (version === VERSION) return { container, program: `${folder}/bin/momus.mjs` };
  await container.close();
  throw new UsageError(
    `this is Momus ${VERSION}, but the lockfile of ${momus.project.root} installs ${version === undefined ? 'no Momus' : `Momus ${version}`} in the container; install Momus ${VERSION} as a dependency of that project`,
  );
}

function uniqueByRoot(projects: readonly Project[]): Project[] {
  return [...new Map(projects.map((entry) => [entry.root, entry])).values()];
}
