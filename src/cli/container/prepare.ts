import { UsageError } from '../../core/errors/usage-error.ts';
import { VERSION } from '../../version.ts';
import type { Computer } from './computer.ts';
import { Container } from './container.ts';
import { CACHE, imageWith, type Note, nodeImage, nodeImageName, OUR_NAME } from './image.ts';
import { lendEngine } from './lend-engine.ts';
import { bindFlags, type Shared, volumeFlag } from './mounts.ts';
import { installPackages, packageFlags, type Site, stampOf } from './packages.ts';
import { inside } from './paths.ts';
import { type Abilities, ownerIn, privilegeFlags, userFor } from './privileges.ts';
import { hashOf, type ImageSettings, momusItself, type Project, projectAround } from './projects.ts';
import type { Runner } from './runner.ts';

/** A command's requirements for its container. */
export interface Wanted extends Abilities {
  /** Debian packages. */
  readonly packages: readonly string[];
  /** The directories of its tests. Their projects are needed in addition to the current directory's. */
  readonly folders: readonly string[];
  /** Other files and directories that it reads or writes. */
  readonly shared: readonly Shared[];
  /** Files and directories that it may create. */
  readonly outputs: readonly string[];
}

/** A ready container, and the path of the `momus` program in it. */
export interface Prepared {
  readonly container: Container;
  readonly program: string;
}

/** The settings of the project that contains the current directory. */
export function settingsFor({ cwd }: Computer): ImageSettings {
  return projectAround(cwd)?.settings ?? {};
}

/** Starts the container, first building its image and installing its packages if necessary. Rejects with a `UsageError`. */
export async function prepareContainer(
  wanted: Wanted,
  runner: Runner,
  computer: Computer,
  note: Note,
): Promise<Prepared> {
  const { platform, cwd } = computer;
  const { engine } = runner;
  const momus = momusItself();
  const own = [cwd, ...wanted.folders].map((folder) => projectAround(folder) ?? folder);
  const projects = distinct([...own.filter((one) => typeof one !== 'string'), momus.project]);
  const roots = own.map((one) => (typeof one === 'string' ? one : one.root));
  const shared = [
    ...roots.map((path) => ({ path, isWritable: true })),
    ...[momus.project.root, ...projects.flatMap(({ local }) => local)].map((path) => ({
      path,
      isWritable: false,
    })),
    ...wanted.shared,
  ];
  const binds = bindFlags(shared, platform);

  const { packages: more = [], ...settings } = settingsFor(computer);
  const node = await nodeImage(engine, nodeImageName(settings), note);
  const image = await imageWith(engine, node, [...wanted.packages, ...more], note);
  const owner = ownerIn(runner, computer);
  const site: Site = { computer, owner, image, client: engine.client, builtFor: hashOf(node.id, more) };

  const user = userFor(wanted, owner);
  const installed = projects.filter(({ places }) => places.length > 0);
  const stamps = installed.map((project) => stampOf(project, site));
  const folder = inside(momus.folder, platform);
  const caches = installed.map(({ places }) => `${places[0]}/.cache`);
  // On macOS and Windows, the engine's virtual machine already gives the user ownership of files in shared directories.
  const made = [...caches, ...(platform === 'linux' ? [...roots, ...wanted.outputs] : [])];
  const start = () =>
    Container.start({
      client: engine.client,
      image,
      flags: [
        ...privilegeFlags(wanted, owner),
        ...binds,
        ...installed.flatMap((project) => packageFlags(project, site)),
        ...volumeFlag(`${OUR_NAME}-cache-${user.uid}`, CACHE),
      ],
      reads: [`${folder}/package.json`, ...stamps.map(({ file }) => file)],
      handsBack:
        user.uid === owner.uid ? undefined : { paths: made.map((path) => inside(path, platform)), to: owner },
      answer: (request, container) => lendEngine(engine, request, container),
    });

  let container = await start();
  const stale = installed.filter((_, i) => container.texts[i + 1] !== stamps[i]!.text);
  if (stale.length > 0) {
    await container.close();
    for (const project of stale) await installPackages(project, site, note);
    container = await start();
  }
  const { version } = JSON.parse(container.texts[0] ?? '{}') as { version?: string };
  if (version === VERSION) return { container, program: `${folder}/bin/momus.mjs` };
  await container.close();
  throw new UsageError(
    `this is Momus ${VERSION}, but the lockfile of ${momus.project.root} gives the container ${version ?? 'none'}; install Momus there again, as a dependency`,
  );
}

function distinct(projects: readonly Project[]): Project[] {
  return [...new Map(projects.map((one) => [one.root, one])).values()];
}
