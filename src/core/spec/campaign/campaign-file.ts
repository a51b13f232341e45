// Reads a campaign file: YAML that describes a matrix of systems × workloads × nemeses (fault injectors) × consistency
// models. The matrix expands into tests. A test is a spec with the seeds with which to run it.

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
import type { Registry, TestRegistry } from '../registry.ts';
import { type ResolvedSpec, resolveSpec } from '../resolve.ts';
import type { SpecInput } from '../schema.ts';
import { SpecErrors } from '../spec-errors.ts';
import { canBeExplored, isUnderSwarm, type TestSpec } from '../test-spec.ts';
import type { Campaign, CampaignTest } from './campaign.ts';
import {
  type CampaignInput,
  campaignSchema,
  functionTestSettings,
  sharedSettings,
} from './campaign-schema.ts';
import { seedCount } from './seed-plan.ts';
import { fits, rejectUselessPatterns, type TestPattern } from './test-pattern.ts';

/** Maximum number of tests in a campaign. */
const MAX_TESTS = 10_000;

/**
 * One combination of the matrix. `toFilePath` maps a setting's path in the spec to its path in the YAML file, for
 * error messages.
 */
interface Combination {
  readonly input: SpecInput & { readonly system: string };
  readonly toFilePath: (path: DataPath) => DataPath;
}

/**
 * Reads a campaign file. `loadRegistry` returns the registry, extended by the user files that the given tests name. Throws a
 * `UsageError` with one `file:line:column: message` line per error.
 */
export async function readCampaignFile(
  file: string,
  loadRegistry: (tests: readonly NamedTest[]) => Promise<TestRegistry>,
): Promise<Campaign> {
  const yaml = readYaml(campaignSchema, readText(file, 'campaign file'), file);
  const { systems, include, nemeses = [] } = yaml.data;
  const nemesisNames = { nemeses: nemeses.flat() };
  const tests = systems.flatMap(({ system }): NamedTest[] => [
    { system, ...nemesisNames },
    ...workloadsOf(yaml.data).map(({ workload }) => ({ system, workload })),
  ]);
  return expand(yaml, file, await loadRegistry([...tests, ...include]));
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

/** Builds the campaign from the parsed file. `locate` turns a path in the YAML data into `file:line:column`. */
function expand({ data, locate }: YamlFile<CampaignInput>, file: string, registry: TestRegistry): Campaign {
  const usedPatterns = new Set<TestPattern>();
  const isKept = (test: Parameters<typeof fits>[0]) => {
    const patterns = data.exclude.filter((pattern) =>
      fits(test, pattern, registry.systems[test.system]?.assumes),
    );
    for (const pattern of patterns) usedPatterns.add(pattern);
    return patterns.length === 0;
  };
  // Filter twice: before resolving, so that invalid combinations can be excluded, and after, when the defaults are known.
  const combinations = [...expandMatrix(data, registry, locate), ...includedTests(data, locate)];
  const specs = resolveAll(
    combinations.filter(({ input }) => isKept(input)),
    registry,
    locate,
  );
  const tests = deduplicate(specs.filter(({ spec }) => isKept(spec)));
  rejectUselessPatterns(data.exclude, usedPatterns, registry, locate);
  if (tests.length === 0)
    throw new UsageError(`${file}: the campaign has no tests; add systems, or remove exclusions`);
  if (data.explore && !tests.some(({ spec }) => canBeExplored(spec)))
    throw new UsageError(
      `${locate(['explore'])}: explore: needs a test that runs in virtual time and has no script, but this campaign has none`,
    );
  const { cellFailures: maxFailures, ...stop } = data.stop;
  return {
    name: data.name ?? nameOf(file),
    tests: tests.map(
      (resolved): CampaignTest => ({
        resolved,
        seeds: data.seeds,
        explored: isExplored(resolved.spec, data),
        maxFailures,
      }),
    ),
    stop: { ...stop, time: earlier(stop.time, data.seeds.until) },
    expect: data.expect,
  };
}

/**
 * Whether a test runs under the coverage-guided search, which varies its faults and random choices. Unless the file
 * sets `explore`, that applies only to tests with unlimited seeds and the `swarm` nemesis (a random mix of faults).
 * Tests with explicit seeds or nemeses then run exactly as written.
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

/** Expands systems × workloads × nemesis sets × models, skipping the workloads that a system does not support. */
function expandMatrix(data: CampaignInput, registry: TestRegistry, locate: Locate): Combination[] {
  const result: Combination[] = [];
  const errors = new SpecErrors(locate);
  for (const [systemIndex, entry] of data.systems.entries()) {
    const file = own(registry.functionTests, entry.system);
    if (file !== undefined) {
      result.push(...functionTestsIn(file, data, systemIndex));
      checkTestCount(result.length, locate(['systems', systemIndex]));
      continue;
    }
    // Looks up the system by name, and records an error if it is unknown.
    const system = errors.named('system', entry.system, registry.systems, ['systems', systemIndex]);
    if (system === undefined) continue;
    if (entry.eachBug && entry.bugs !== undefined)
      errors.add(
        ['systems', systemIndex, 'eachBug'],
        'bugs and eachBug are mutually exclusive; use two entries',
      );
    // `bugs` enables deliberate bugs of a built-in system. `eachBug` makes a separate test for each such bug.
    for (const bugs of entry.eachBug ? Object.keys(system.bugs).map((bug) => [bug]) : [entry.bugs])
      for (const combination of systemCombinations(data, system, systemIndex, bugs)) {
        result.push(combination);
        checkTestCount(result.length, locate(['systems', systemIndex]));
      }
  }
  for (const [workloadIndex, { workload }] of workloadsOf(data).entries())
    checkWorkloadSupported(workload, ['workloads', workloadIndex], data, registry, errors);
  return errors.none ? result : errors.throwAll();
}

/** Rejects an oversized matrix. It is called during the expansion, before the matrix can fill the memory. */
function checkTestCount(testCount: number, location: string): void {
  if (testCount > MAX_TESTS)
    throw new UsageError(
      `${location}: expands to more than ${MAX_TESTS} tests; shorten its lists, or split it into several campaigns`,
    );
}

function* systemCombinations(
  data: CampaignInput,
  system: System,
  systemIndex: number,
  bugs: readonly string[] | undefined,
): Generator<Combination> {
  const supportedWorkloads = Object.keys(system.serves);
  const workloads = indexed(
    data.workloads === 'all'
      ? supportedWorkloads.map((workload) => ({ workload, parameters: {} }))
      : data.workloads,
  ).filter(([, entry]) => entry === undefined || supportedWorkloads.includes(entry.workload));
  for (const [workloadIndex, workload] of workloads)
    for (const [nemesesIndex, nemeses] of indexed(data.nemeses))
      for (const [modelIndex, model] of indexed(data.models))
        yield {
          input: {
            ...sharedSettings(data),
            system: data.systems[systemIndex]!.system,
            bugs,
            systemParameters: data.systems[systemIndex]!.parameters,
            workload: workload?.workload,
            workloadParameters: workload?.parameters,
            nemeses,
            model,
          },
          toFilePath: (path) =>
            pathInFile(path, {
              system: systemIndex,
              workload: workloadIndex,
              nemeses: nemesesIndex,
              model: modelIndex,
            }),
        };
}

/**
 * Returns a combination for each function test (a test written as a JavaScript function) in a user's file. If the
 * campaign lists some of these tests as workloads, only the listed tests are returned. Nemeses and models do not
 * apply.
 */
function functionTestsIn({ tests }: FunctionTests, data: CampaignInput, systemIndex: number): Combination[] {
  const listedNames = new Set(workloadsOf(data).map(({ workload }) => workload));
  const allNames = testsToRun(tests).map(({ name }) => name);
  const chosenNames = allNames.filter((name) => listedNames.has(name));
  const { system, parameters } = data.systems[systemIndex]!;
  return (chosenNames.length === 0 ? allNames : chosenNames).map((workload) => ({
    input: { ...functionTestSettings(data), system, systemParameters: parameters, workload },
    toFilePath: (path) => pathInFile(path, { system: systemIndex, workload: 0, nemeses: 0, model: 0 }),
  }));
}

/** Maps a setting's path to its path in the file. `indices` holds the combination's position in each list of the file. */
function pathInFile(
  path: DataPath,
  indices: { system: number; workload: number; nemeses: number; model: number },
): DataPath {
  const [setting, ...rest] = path;
  if (setting === 'system' || setting === 'bugs') return ['systems', indices.system, ...path];
  if (setting === 'systemParameters') return ['systems', indices.system, 'parameters', ...rest];
  if (setting === 'workload' || setting === 'workloadParameters') return ['workloads', indices.workload];
  if (setting === 'nemeses') return ['nemeses', indices.nemeses, ...rest];
  if (setting === 'model') return ['models', indices.model, ...rest];
  return path;
}

/** Returns the tests under `include`, which inherit the campaign-wide settings. */
function includedTests(data: CampaignInput, locate: Locate): Combination[] {
  checkTestCount(data.include.length, locate(['include']));
  return data.include.map((entry, i) => ({
    input: { ...sharedSettings(data), ...entry, ...mergeAccept(data.accept, entry.accept) },
    toFilePath: (path) => ['include', i, ...path],
  }));
}

/** Resolves every combination. An error that several combinations share is reported once. */
function resolveAll(
  combinations: readonly Combination[],
  registry: TestRegistry,
  locate: Locate,
): ResolvedSpec[] {
  const lines = new Set<string>();
  const specs = combinations.flatMap(({ input, toFilePath }) => {
    try {
      return [resolveSpec({ ...input, seed: 1 }, registry, (path) => locate(toFilePath(path)))];
    } catch (error) {
      if (!(error instanceof UsageError)) throw error;
      for (const line of error.message.split('\n')) lines.add(line);
      return [];
    }
  });
  if (lines.size > 0) throw new UsageError([...lines]);
  return specs;
}

/** Removes duplicate specs. Two combinations can resolve to the same spec, as when one spells out the other's default nemeses. */
function deduplicate(specs: readonly ResolvedSpec[]): ResolvedSpec[] {
  return [...new Map(specs.map((resolved) => [JSON.stringify(resolved.spec), resolved])).values()];
}

function workloadsOf({ workloads }: CampaignInput) {
  return Array.isArray(workloads) ? workloads : [];
}

/** Reports a workload that none of the systems supports. */
function checkWorkloadSupported(
  workload: string,
  path: DataPath,
  { systems }: CampaignInput,
  registry: TestRegistry,
  errors: SpecErrors,
): void {
  const serves = ({ system }: { system: string }) =>
    Object.hasOwn(registry.systems[system]?.serves ?? {}, workload) ||
    own(registry.functionTests, system)?.tests.some(({ name }) => name === workload);
  if (systems.some(serves)) return;
  if (errors.named('workload', workload, registry.workloads, path) !== undefined && systems.length > 0)
    errors.add(path, `none of the systems supports workload ${workload}`);
}

/** Pairs items with their indices. An omitted dimension has one undefined entry, so that the system's default applies. */
function indexed<T>(items: readonly T[] | undefined): [number, T | undefined][] {
  return items === undefined ? [[0, undefined]] : items.map((item, i) => [i, item]);
}
