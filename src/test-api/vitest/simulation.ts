import { Chalk } from 'chalk';
import { afterAll, type TestContext, test } from 'vitest';
import type * as z from 'zod';
import type { History } from '../../../histories/history.ts';
import { UsageError } from '../../core/errors/usage-error.ts';
import { runBlindSpots } from '../../core/spec/blind-spots.ts';
import { readSpecFile, readSpecFlags } from '../../core/spec/file/read-spec.ts';
import type { Outcome } from '../../core/spec/outcome.ts';
import { quoted } from '../../core/spec/quoted.ts';
import { type ResolvedSpec, resolveSpec, withStrictMode } from '../../core/spec/resolve.ts';
import type { specSchema } from '../../core/spec/schema.ts';
import { supplySecrets } from '../../core/spec/secret-parameters.ts';
import { testArguments } from '../../core/spec/short-form.ts';
import { isStrictByEnvironment } from '../../core/spec/strict-environment.ts';
import type { Seed } from '../../core/world/random.ts';
import { blindSpotText } from '../../report/blind-spots.ts';
import { escapeForOutput } from '../../report/escape.ts';
import { annotateBlindSpot, annotateReport } from '../../report/formats/annotation.ts';
import { formatFullReport } from '../../report/judged-run.ts';
import { summarizeVerdicts } from '../../report/record/judged.ts';
import { recordOf } from '../../report/record/record.ts';
import { SeedsOfTest } from '../../report/seeds-of-test.ts';
import { runSpec } from '../../run/perform/run-spec.ts';
import { ReturnedLogs } from '../../run/pool/returned-logs.ts';
import { keepFailure } from '../../run/stored-runs/keep-failure.ts';
import { registryWith, withSystem } from '../../run/user-files/registry-with.ts';
import type { UserSystem } from '../../run/user-files/system-file.ts';
import { declaredCrashLimit } from '../../search/crash-points/search.ts';
import { isSearch } from '../../search/driver.ts';
import { driveTest } from '../runners/driven-test.ts';

/** The settings of a spec file, without the seed. `system` is a built-in name or your own system. */
export type SimulationSpec = Omit<z.input<typeof specSchema>, 'seed' | 'system'> & {
  readonly system: string | UserSystem;
};

/** The result of a simulated run. */
export interface Simulated {
  readonly history: History;
  readonly outcome: Outcome;
}

/** Further checks of a run, besides its own checkers. */
export type MoreChecks = (simulated: Simulated) => void | Promise<void>;

/** The runner's timeout in ms. It is generous, for busy machines, and a hanging run is ended before it expires. */
const TIMEOUT = 3_600_000;

const STYLE = { paint: new Chalk({ level: 0 }), width: 100 };

/**
 * Declares a test for each seed, which runs a spec or spec file. A failure has the explanation, and the
 * command that replays the run.
 */
function each(seeds: readonly Seed[]) {
  return (name: string, spec: SimulationSpec | string, more?: MoreChecks): void => {
    const all = new SeedsOfTest(name, seeds.length);
    afterAll(all.finish);
    for (const seed of seeds) {
      const title = `${name} (seed ${seed})`;
      test(title, { timeout: TIMEOUT }, async (context) => {
        const resolved = await resolve(spec, seed);
        const logs = resolved.kind === 'system' && resolved.servers ? new ReturnedLogs() : undefined;
        if (logs !== undefined) context.onTestFinished(() => logs.remove());
        const { history, outcome } = await runOrSearch(resolved, logs, context.signal);
        const simulated = { history, outcome: all.add(seed, outcome) };
        // A system defined in the test file can be replayed only through that test.
        const isOwn = typeof spec !== 'string' && typeof spec.system !== 'string';
        const own = isOwn ? `npx vitest run -t ${quoted(escaped(title))}` : undefined;
        if (simulated.outcome.valid !== true) await fail(simulated, resolved, own, context, logs);
        for (const spot of runBlindSpots(outcome.verdicts))
          await annotateBlindSpot(context, escapeForOutput(blindSpotText(spot)));
        await more?.(simulated);
      });
    }
  };
}

/** Runs a spec. If that run has no violation and the spec asks for a search, the outcome is that of the search. */
async function runOrSearch(
  resolved: ResolvedSpec,
  logs: ReturnedLogs | undefined,
  signal: AbortSignal,
): Promise<Simulated> {
  const plain = await runSpec(resolved, { folder: logs?.folder });
  if (resolved.kind === 'system' || plain.outcome.valid === false) return plain;
  if (!isSearch({ spec: resolved.spec, crashLimit: declaredCrashLimit(resolved) })) return plain;
  const { outcome, performed, further } = await driveTest(resolved, signal);
  for (const text of further) console.log(escapeForOutput(text));
  // A search that passes may have no history for the test's further checks.
  return { outcome, history: outcome.valid === true ? plain.history : performed.history };
}

/** Escapes a title for vitest's `-t`, which takes a regular expression. */
function escaped(title: string): string {
  return title.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&');
}

/** Runs a spec once, and resolves to its result, valid or not. */
async function run(spec: SimulationSpec | string, seed: Seed): Promise<Simulated> {
  return runSpec(await resolve(spec, seed));
}

/**
 * Runs simulated systems from vitest. `simulation.test.each(seeds)(name, spec)` declares one test per seed,
 * which fails unless the run is valid. `simulation.run(spec, seed)` runs a spec once and resolves to its
 * history and outcome.
 */
export const simulation = { test: { each }, run };

async function resolve(spec: SimulationSpec | string, seed: Seed): Promise<ResolvedSpec> {
  try {
    const test = await resolved(spec, seed);
    return isStrictByEnvironment() ? withStrictMode(test) : test;
  } catch (error) {
    throw error instanceof UsageError ? withoutStack(error) : error;
  }
}

/** Removes an error's stack, since locations inside Momus are of no use to users. */
function withoutStack(error: Error): Error {
  error.stack = `${error.name}: ${error.message}`;
  return error;
}

async function resolved(spec: SimulationSpec | string, seed: Seed): Promise<ResolvedSpec> {
  if (typeof spec === 'string') {
    const { data, locate } = readSpecFile(spec);
    if (data.system === undefined) throw new UsageError(`${spec}: names no system`);
    return simulated(resolveSpec({ ...data, system: data.system, seed }, await registryWith(data), locate));
  }
  const { system, ...settings } = spec;
  const input = readSpecFlags(settings, (path) => path.map(String).join('.'));
  const [name, registry] =
    typeof system === 'string'
      ? [system, await registryWith({ ...input, system })]
      : [system.name, withSystem(system)];
  return simulated(resolveSpec({ ...input, system: name, seed }, registry));
}

function simulated(resolved: ResolvedSpec): ResolvedSpec {
  supplySecrets([resolved.spec]);
  const { world, system } = resolved.spec;
  if (world !== 'sim') throw new UsageError(`${system}: the ${world} world is not simulated; use momus test`);
  return resolved;
}

/** Stores a run that isn't valid, and throws an error with its explanation. */
async function fail(
  { outcome, history }: Simulated,
  resolved: ResolvedSpec,
  own: string | undefined,
  context: TestContext,
  logs: ReturnedLogs | undefined,
): Promise<never> {
  const judged = summarizeVerdicts(outcome.verdicts, history);
  const replay = own ?? `npx momus ${testArguments(resolved).join(' ')}`;
  const place = { momus: 'npx momus', replay, ...(await keepFailure(outcome, history, own, logs?.read())) };
  const record = recordOf(outcome, judged, place);
  await annotateReport(context, record);
  throw withoutStack(new Error(escapeForOutput(formatFullReport(record, STYLE))));
}
