import { existsSync } from 'node:fs';
import { dirname, isAbsolute, relative, resolve, sep } from 'node:path';
import { ancestorsOf, isGeneralDirectory, projectRootOf } from '../../runtime/project-root.ts';

/** The settings of a spec that can name files. */
interface WithPaths {
  readonly system?: string | undefined;
  readonly upgradeFrom?: string | undefined;
  readonly workload?: string | undefined;
  readonly nemeses?: readonly { readonly name: string }[] | undefined;
  readonly checkers?: readonly string[] | undefined;
  readonly systemParameters?: Readonly<Record<string, unknown>> | undefined;
  readonly recorded?: { readonly recipe?: WithPaths | undefined } | undefined;
  readonly variables?: Readonly<Record<string, string | null>> | undefined;
}

/** Stands for the project's directory in the stored values of parameters and variables. */
const PLACEHOLDER = '<project>';

const MODULE = /\.[cm]?[jt]s$/;

/**
 * Prepares a spec for storage: makes the project's modules relative to the working directory, and replaces the
 * project's path in other values with a placeholder.
 */
export function withPortablePaths<Spec extends WithPaths>(spec: Spec): Spec {
  const root = projectRootOf('.');
  if (isGeneralDirectory(root)) return spec;
  const escaped = root.replace(/[.*+?^${}()|[\]\\]/g, '\\$&');
  const pattern = new RegExp(`(?<=^|[\\s=:;,])${escaped}(?=$|[/\\s:;,])`, 'g');
  return mapPaths(
    spec,
    (path) => (isAbsolute(path) && path.startsWith(root + sep) ? relativeToCwd(path) : path),
    (text) => text.replace(pattern, PLACEHOLDER),
  );
}

/**
 * Adapts the paths in a spec that was read from `file` to this checkout. If a module is not in the working
 * directory, the ancestor directories of `file` are searched.
 */
export function withLocalPaths<Spec extends WithPaths>(spec: Spec, file: string): Spec {
  const locate = (path: string) => {
    if (isAbsolute(path) || existsSync(path)) return path;
    const candidates = ancestorsOf(dirname(resolve(file))).map((directory) => resolve(directory, path));
    const found = candidates.find((candidate) => existsSync(candidate));
    return found === undefined ? path : relativeToCwd(found);
  };
  const system = MODULE.test(spec.system ?? '') ? locate(spec.system!) : undefined;
  const isElsewhere = system !== undefined && system !== spec.system;
  const root = () => projectRootOf(isElsewhere ? dirname(system) : '.');
  return mapPaths(spec, locate, (text) => text.replaceAll(PLACEHOLDER, root));
}

function relativeToCwd(path: string): string {
  const rest = relative('', path).replaceAll(sep, '/');
  return rest.startsWith('../') ? rest : `./${rest}`;
}

function mapPaths<Spec extends WithPaths>(
  spec: Spec,
  mapModule: (path: string) => string,
  mapText: (text: string) => string,
): Spec {
  const { system, workload, nemeses, checkers, systemParameters, variables, recorded } = spec;
  const module = (name: string) => (MODULE.test(name) ? mapModule(name) : name);
  const values = (record: object) =>
    Object.fromEntries(
      Object.entries(record).map(([name, value]) => [
        name,
        typeof value === 'string' ? mapText(value) : value,
      ]),
    );
  return {
    ...spec,
    ...(system && { system: module(system) }),
    // Treat the workload as a module only if it is a path: a function test's workload is its name, which may end in `.js`.
    ...(workload && /^\.{0,2}\//.test(workload) && { workload: module(workload) }),
    ...(nemeses && { nemeses: nemeses.map((nemesis) => ({ ...nemesis, name: module(nemesis.name) })) }),
    ...(spec.upgradeFrom && { upgradeFrom: mapModule(spec.upgradeFrom) }),
    ...(checkers && { checkers: checkers.map(module) }),
    ...(systemParameters && { systemParameters: values(systemParameters) }),
    ...(recorded?.recipe && {
      recorded: { ...recorded, recipe: mapPaths(recorded.recipe, mapModule, mapText) },
    }),
    ...(variables && { variables: values(variables) }),
  };
}
