import { basename } from 'node:path';
import { UsageError } from '../../errors/usage-error.ts';
import { type FunctionTests, testsToRun } from '../../world/function-tests.ts';
import type { Nanos } from '../../world/nanos.ts';
import { own } from '../../world/own.ts';
import type { System } from '../../world/system.ts';
import { mergeAccept } from '../accept.ts';
import { readText } from '../file/read-text.ts';
import type { DataPath, Locate, YamlFile } from '../file/yaml-file.ts';
import { readYaml } from '../file/yaml-file.ts';
import { SpecErrors } from '../mistakes.ts';
import type { Registry, TestRegistry } from '../registry.ts';
import { type ResolvedSpec, resolveSpec } from '../resolve.ts';
import type { SpecInput } from '../schema.ts';
import { canBeExplored, isUnderSwarm, type TestSpec } from '../test-spec.ts';
import type { Campaign, Cell } from './campaign.ts';
import { type CampaignInput, campaignSchema, sharedSettings } from './campaign-schema.ts';
import { type CellPattern, fits, rejectUselessPatterns } from './cell-pattern.ts';
import { seedCount } from './seed-plan.ts';

/** Maximum number of tests in a campaign. */
const MAX_TESTS = 10_000;

/** One combination of the matrix. `place` maps the path of a setting to its path in the campaign file. */
interface Combination {
  readonly input: SpecInput & { readonly system: string };
  readonly place: (path: DataPath) => DataPath;
}

/**
 * Reads a campaign file. `registryWith` returns the registry, extended by the user files that the given tests name. Throws a
 * `UsageError` with one `file:line:column: message` line per mistake.
 */
export async function readCampaignFile(
  file: string,
  registryWith: (tests: readonly NamedTest[]) => Promise<TestRegistry>,
): Promise<Campaign> {
  const yaml = readYaml(campaignSchema, readText(file, 'campaign file'), file);
  const { systems, include, nemeses = [] } = yaml.data;
  const nemesisNames = { nemeses: nemeses.flat() };
  const tests = systems.flatMap(({ system }): NamedTest[] => [
    { system, ...nemesisNames },
    ...workloadsOf(yaml.data).map(({ workload }) => ({ system, workload })),
  ]);
  return expand(yaml, file, await registryWith([...tests, ...include]));
}

/** The names that one test of a campaign refers to. */
type NamedTest = Pick<SpecInput, 'workload' | 'nemeses' | 'checkers'> & { readonly system: string };

/** Reads a campaign from the text of a file. */
export function readCampaign(
  text: string,
  file: string,
  registry: Registry & Partial<TestRegistry>,
): Campaign {
  return expand(readYaml(campaignSchema, text, file), file, { functionTests: {}, ...registry });
}

function expand({ data, locate }: YamlFile<CampaignInput>, file: string, registry: TestRegistry): Campaign {
  const used = new Set<CellPattern>();
  const isKept = (test: Parameters<typeof fits>[0]) => {
    const patterns = data.exclude.filter((pattern) =>
      fits(test, pattern, registry.systems[test.system]?.assumes),
    );
    for (const pattern of patterns) used.add(pattern);
    return patterns.length === 0;
  };
  // Filter twice: before resolving, so that invalid combinations can be excluded, and after, when the defaults are known.
  const combinations = [...matrix(data, registry, locate), ...included(data, locate)];
  const specs = resolveAll(
    combinations.filter(({ input }) => isKept(input)),
    registry,
    locate,
  );
  const cells = deduplicate(specs.filter(({ spec }) => isKept(spec)));
  rejectUselessPatterns(data.exclude, used, registry, locate);
  if (cells.length === 0) throw new UsageError(`${file}: no test is left; add systems, or remove exclusions`);
  if (data.explore && !cells.some(({ spec }) => canBeExplored(spec)))
    throw new UsageError(
      `${locate(['explore'])}: explore: no test runs in virtual time without a script, so none can be steered`,
    );
  const { cellFailures, ...stop } = data.stop;
  return {
    name: data.name ?? nameOf(file),
    cells: cells.map(
      (resolved): Cell => ({
        resolved,
        seeds: data.seeds,
        explored: isExplored(resolved.spec, data),
        cellFailures,
      }),
    ),
    stop: { ...stop, time: earlier(stop.time, data.seeds.until) },
    expect: data.expect,
  };
}

/**
 * Whether a guided search explores a test. By default it explores only swarm tests with endless seeds, so that
 * listed seeds and named nemeses run unchanged.
 */
function isExplored(spec: TestSpec, { explore, seeds }: CampaignInput): boolean {
  return (
    canBeExplored(spec) && (explore ?? (seedCount(seeds) === Number.POSITIVE_INFINITY && isUnderSwarm(spec)))
  );
}

/** Derives a campaign's name from its file: `nightly` for `tests/nightly.yaml`. */
function nameOf(file: string): string {
  return basename(file)
    .replace(/\.ya?ml$/, '')
    .replace(/[^\w.-]+/g, '-');
}

function earlier(a: Nanos | undefined, b: Nanos | undefined): Nanos | undefined {
  return a === undefined || b === undefined ? (a ?? b) : Math.min(a, b);
}

/** Expands systems × workloads × nemesis sets × models, skipping the workloads that a system does not serve. */
function matrix(data: CampaignInput, registry: TestRegistry, locate: Locate): Combination[] {
  const result: Combination[] = [];
  const mistakes = new SpecErrors(locate);
  for (const [i, entry] of data.systems.entries()) {
    const file = own(registry.functionTests, entry.system);
    if (file !== undefined) {
      result.push(...functionTestsIn(file, data, i));
      rejectTooMany(result.length, locate(['systems', i]));
      continue;
    }
    const system = mistakes.named('system', entry.system, registry.systems, ['systems', i]);
    if (system === undefined) continue;
    if (entry.eachBug && entry.bugs !== undefined)
      mistakes.add(['systems', i, 'eachBug'], 'bugs and eachBug are mutually exclusive; use two entries');
    for (const bugs of entry.eachBug ? Object.keys(system.bugs).map((bug) => [bug]) : [entry.bugs])
      for (const combination of combinations(data, system, i, bugs)) {
        result.push(combination);
        rejectTooMany(result.length, locate(['systems', i]));
      }
  }
  for (const [j, { workload }] of workloadsOf(data).entries())
    rejectUnserved(workload, ['workloads', j], data, registry, mistakes);
  return mistakes.none ? result : mistakes.throwAll();
}

/** Rejects an oversized matrix. It is called during the expansion, before the matrix can fill the memory. */
function rejectTooMany(tests: number, where: string): void {
  if (tests > MAX_TESTS)
    throw new UsageError(
      `${where}: expands to more than ${MAX_TESTS} tests; shorten its lists, or split it into several campaigns`,
    );
}

function* combinations(
  data: CampaignInput,
  system: System,
  i: number,
  bugs: readonly string[] | undefined,
): Generator<Combination> {
  const served = Object.keys(system.serves);
  const workloads = indexed(
    data.workloads === 'all' ? served.map((workload) => ({ workload, parameters: {} })) : data.workloads,
  ).filter(([, entry]) => entry === undefined || served.includes(entry.workload));
  for (const [j, workload] of workloads)
    for (const [k, nemeses] of indexed(data.nemeses))
      for (const [l, model] of indexed(data.models))
        yield {
          input: {
            ...sharedSettings(data),
            system: data.systems[i]!.system,
            bugs,
            systemParameters: data.systems[i]!.parameters,
            workload: workload?.workload,
            workloadParameters: workload?.parameters,
            nemeses,
            model,
          },
          place: (path) => pathInFile(path, { i, j, k, l }),
        };
}

/**
 * Returns the file's function tests that the campaign lists as workloads, or all of its tests if none is listed.
 * Nemeses and models do not apply.
 */
function functionTestsIn({ tests }: FunctionTests, data: CampaignInput, i: number): Combination[] {
  const named = new Set(workloadsOf(data).map(({ workload }) => workload));
  const all = testsToRun(tests).map(({ name }) => name);
  const chosen = all.filter((name) => named.has(name));
  const { system, parameters } = data.systems[i]!;
  return (chosen.length === 0 ? all : chosen).map((workload) => ({
    input: {
      system,
      systemParameters: parameters,
      workload,
      strict: data.strict,
      ...mergeAccept(data.accept),
    },
    place: (path) => pathInFile(path, { i, j: 0, k: 0, l: 0 }),
  }));
}

/** Maps a setting's path to its path in the file. `i`, `j`, `k` and `l` index the systems, workloads, nemeses and models. */
function pathInFile(path: DataPath, at: { i: number; j: number; k: number; l: number }): DataPath {
  const [setting, ...rest] = path;
  if (setting === 'system' || setting === 'bugs') return ['systems', at.i, ...path];
  if (setting === 'systemParameters') return ['systems', at.i, 'parameters', ...rest];
  if (setting === 'workload' || setting === 'workloadParameters') return ['workloads', at.j];
  if (setting === 'nemeses') return ['nemeses', at.k, ...rest];
  if (setting === 'model') return ['models', at.l, ...rest];
  return path;
}

/** Returns the tests under `include`, which inherit the campaign-wide settings. */
function included(data: CampaignInput, locate: Locate): Combination[] {
  rejectTooMany(data.include.length, locate(['include']));
  return data.include.map((entry, i) => ({
    input: { ...sharedSettings(data), ...entry, ...mergeAccept(data.accept, entry.accept) },
    place: (path) => ['include', i, ...path],
  }));
}

/** Resolves every combination. A mistake that several combinations share is reported once. */
function resolveAll(
  combinations: readonly Combination[],
  registry: TestRegistry,
  locate: Locate,
): ResolvedSpec[] {
  const lines = new Set<string>();
  const specs = combinations.flatMap(({ input, place }) => {
    try {
      return [resolveSpec({ ...input, seed: 1 }, registry, (path) => locate(place(path)))];
    } catch (error) {
      if (!(error instanceof UsageError)) throw error;
      for (const line of error.message.split('\n')) lines.add(line);
      return [];
    }
  });
  if (lines.size > 0) throw new UsageError([...lines]);
  return specs;
}

/** Removes duplicate specs. For example, a bug's default nemeses may also be named explicitly. */
function deduplicate(specs: readonly ResolvedSpec[]): ResolvedSpec[] {
  return [...new Map(specs.map((resolved) => [JSON.stringify(resolved.spec), resolved])).values()];
}

function workloadsOf({ workloads }: CampaignInput) {
  return Array.isArray(workloads) ? workloads : [];
}

/** Reports a workload that none of the systems serves. */
function rejectUnserved(
  workload: string,
  path: DataPath,
  { systems }: CampaignInput,
  registry: TestRegistry,
  mistakes: SpecErrors,
): void {
  const serves = ({ system }: { system: string }) =>
    Object.hasOwn(registry.systems[system]?.serves ?? {}, workload) ||
    own(registry.functionTests, system)?.tests.some(({ name }) => name === workload);
  if (systems.some(serves)) return;
  if (mistakes.named('workload', workload, registry.workloads, path) !== undefined && systems.length > 0)
    mistakes.add(path, `none of the systems supports workload ${workload}`);
}

/** Pairs items with their indices. An omitted dimension has one undefined entry, so that the system's default applies. */
function indexed<T>(items: readonly T[] | undefined): [number, T | undefined][] {
  return items === undefined ? [[0, undefined]] : items.map((item, i) => [i, item]);
}
