// Reads the services and variables that a project declares for its containers: in compose files, or else in a GitHub workflow.
import { posix } from 'node:path';
import { parse } from 'yaml';
import { expandVariables } from './env-files.ts';
import type { ProjectFiles, Variables } from './project-files.ts';
import { serverOfImage } from './servers.ts';

/** A container beside the project's own service. */
export interface Container {
  readonly name: string;
  readonly image: string;
  /** The ports under which the developer's machine reaches it. */
  readonly published: readonly number[];
  readonly environment: Variables;
  /** The files that its image runs when it creates the database, in order. */
  readonly initScripts: readonly string[];
}

export interface DeclaredServices {
  readonly containers: readonly Container[];
  /** The variables of the project's own service. */
  readonly environment: Variables;
  /** The name of the project's own service. */
  readonly ownName?: string;
  /** The port on which that service listens. */
  readonly ownPort?: number | undefined;
}

// biome-ignore lint/suspicious/noExplicitAny: a workflow file is not validated
type Untyped = any;

const COMPOSE_FILE = /^(docker-)?compose([.-].*)?\.ya?ml$/;
const INIT_DIRECTORY = '/docker-entrypoint-initdb.d';
const NONE: DeclaredServices = { containers: [], environment: {} };

/** `named` are the compose files that the test script uses. `env` has the values for their `${...}`. */
export function declaredServices(
  files: ProjectFiles,
  named: readonly string[],
  env: Variables,
): DeclaredServices {
  const found = [...files.findUpwards(COMPOSE_FILE), ...files.findUpwards(COMPOSE_FILE, 'docker')];
  const rank = (path: string) =>
    /compose\.ya?ml$/.test(path) ? 0 : /test/.test(path) ? 1 : /dev|local/.test(path) ? 2 : 3;
  const candidates = [
    ...(named.length > 0 ? [named] : []),
    ...found.toSorted((a, b) => rank(a) - rank(b)).map((path) => [path]),
  ];
  let first: DeclaredServices | undefined;
  for (const [index, paths] of candidates.entries()) {
    const services = fromCompose(files, paths, env);
    const hasDatabase = services.containers.some(({ image }) => serverOfImage(image) !== undefined);
    if (index === 0 || hasDatabase) for (const path of paths) files.used.add(path);
    if (hasDatabase) return services;
    if (index === 0) first = services;
  }
  return fromWorkflows(files) ?? first ?? NONE;
}

/** Unlike `compose()`, this reads only a few settings, so that a missing `env_file` or an unsupported setting does not matter. */
function fromCompose(files: ProjectFiles, paths: readonly string[], env: Variables): DeclaredServices {
  const override = paths[0]!.replace(/(?=\.ya?ml$)/, '.override');
  const services = new Map<
    string,
    Container & { readonly isBuilt: boolean; readonly port: number | undefined }
  >();
  for (const path of paths.length === 1 && files.has(override) ? [...paths, override] : paths) {
    const compose = parseYaml(files, path);
    if (compose?.include) files.note(`The files that ${path} includes were not read.`);
    for (const [name, service] of Object.entries<Untyped>(compose?.services ?? {})) {
      if (service?.extends) files.note(`The settings that the service ${name} extends were not read.`);
      const earlier = services.get(name);
      const expand = (value: unknown) => expandVariables(String(value), env);
      const volumes = [service?.volumes ?? []]
        .flat()
        .map((one) => (one?.target ? `${one.source}:${one.target}` : one));
      services.set(name, {
        name,
        image: service?.image ? expand(service.image) : (earlier?.image ?? ''),
        port:
          Number(
            expand(service?.ports?.[0]?.target ?? service?.ports?.[0])
              .split(':')
              .at(-1),
          ) || earlier?.port,
        isBuilt: Boolean(service?.build ?? earlier?.isBuilt),
        published: [...(earlier?.published ?? []), ...publishedPorts(service?.ports, expand)],
        environment: { ...earlier?.environment, ...environmentOf(service?.environment, expand) },
        initScripts: [
          ...(earlier?.initScripts ?? []),
          ...initScriptsIn(files, posix.dirname(paths[0]!), volumes.map(expand)),
        ],
      });
    }
  }
  const all = [...services.values()];
  const builtImages = all.filter(({ isBuilt }) => isBuilt).map(({ image }) => image);
  const own = all.filter(
    ({ isBuilt, image }) =>
      (isBuilt || builtImages.includes(image) || /^(node|python)\b/.test(image)) && !serverOfImage(image),
  );
  const main =
    own.find(({ name }) => /^(api|app|web|server|backend)$/.test(name)) ??
    own.find(({ published }) => published.length > 0) ??
    own[0];
  return {
    containers: all.filter((one) => one !== main),
    environment: main?.environment ?? {},
    ...(main && { ownName: main.name, ownPort: main.port }),
  };
}

function publishedPorts(ports: unknown, expand: (value: unknown) => string): number[] {
  return [ports ?? []].flat().flatMap(
    (port: Untyped) =>
      Number(
        expand(port?.published ?? port)
          .split(':')
          .slice(-2)[0],
      ) || [],
  );
}

function environmentOf(environment: unknown, expand: (value: unknown) => string): Variables {
  const entries = Array.isArray(environment)
    ? environment.map((line) => String(line).split(/=(.*)/s))
    : Object.entries(environment ?? {});
  // An entry without a value, or with an unset variable, takes its value from the shell.
  return Object.fromEntries(
    entries.flatMap(([name, value]) =>
      value == null || expand(value) === '' ? [] : [[name, expand(value)]],
    ),
  );
}

function initScriptsIn(files: ProjectFiles, directory: string, volumes: readonly string[]): string[] {
  return volumes
    .map((volume) => volume.split(':') as [string, string?])
    .filter(([, target]) => `${target}/`.startsWith(`${INIT_DIRECTORY}/`))
    .toSorted(([, a], [, b]) => (a! < b! ? -1 : 1))
    .flatMap(([source, target]) => {
      const path = posix.isAbsolute(source) ? source : posix.join(directory, source);
      if (!files.has(path))
        files.note(`The init script ${source} does not exist, so the test does not run it.`);
      if (posix.resolve(target!) !== INIT_DIRECTORY) return files.has(path) ? [path] : [];
      return files.pathsIn(path).filter((file) => /\.(sql|sh|js|gz|xz|zst)$/.test(file));
    });
}

/** The first job of a GitHub workflow that has service containers. */
function fromWorkflows(files: ProjectFiles): DeclaredServices | undefined {
  for (const path of files.findUpwards(/\.ya?ml$/, '.github/workflows')) {
    const workflow = parseYaml(files, path);
    const job = Object.values<Untyped>(workflow?.jobs ?? {}).find((one) => one?.services);
    if (job === undefined) continue;
    files.used.add(path);
    const testSteps = [job.steps].flat().filter((step) => /test/.test(String(step?.run)));
    const containers = Object.entries<Untyped>(job.services).map(([name, service]) => ({
      name,
      image: String(service?.image),
      published: publishedPorts(service?.ports, String),
      environment: literalValues(service?.env),
      initScripts: [],
    }));
    return {
      containers,
      environment: literalValues(workflow.env, job.env, ...testSteps.map((step) => step.env)),
    };
  }
  return undefined;
}

function parseYaml(files: ProjectFiles, path: string): Untyped {
  try {
    return parse(files.read(path), { logLevel: 'error', merge: true, uniqueKeys: false });
  } catch (error) {
    files.note(`${path} was not used: ${(error as Error).message.split('\n')[0]}`);
    return undefined;
  }
}

/** Merges the `env` sections of a workflow, without the values that GitHub computes. */
function literalValues(...sections: readonly unknown[]): Variables {
  const entries = sections.flatMap((section) =>
    typeof section === 'object' ? Object.entries(section ?? {}) : [],
  );
  return Object.fromEntries(
    entries
      .map(([name, value]) => [name, String(value ?? '')])
      .filter(([, value]) => !value!.includes('${{')),
  );
}
