import { cpSync, existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { describe, expect, test } from 'vitest';
import { NEWEST, NEWEST_SEMANTICS, type Semantics, semanticsOf } from '../../../src/core/world/semantics.ts';
import { findProgram } from '../../../src/worlds/local/programs/search-path.ts';
import { whyNoVirtualTime } from '../../../src/worlds/traced/support.ts';
import { EFFORT } from '../../effort.ts';
import { temporaryFolder } from '../../histories/temporary.ts';
import { IS_GATE, nightlyUnless, otherMachineUnless } from '../../suite/tags.ts';
import { project } from '../../worlds/node/project.ts';
import { canBuild } from '../../worlds/traced/behaviours/build.ts';
import { FlippedBuild } from './flipped-build.ts';
import { mustReproduce } from './machine.ts';
import { createProject, momusIn } from './project.ts';
import { SCENARIOS, type Scenario } from './scenarios.ts';

const RUNS = join(import.meta.dirname, 'runs');
const canTrace = (await whyNoVirtualTime()) === undefined;

/** A stored run of a scenario. */
interface FenceRun {
  readonly release: string;
  readonly directory: string;
}

/** The part of the output of `momus replay --json` that the tests read. */
interface Replay {
  readonly fingerprint: string;
  readonly same: boolean | null;
  readonly difference?: unknown;
  readonly counts: { readonly operations: number };
}

/** The stored runs of a scenario, oldest release first. */
function runsOf(name: string): FenceRun[] {
  return readdirSync(RUNS)
    .sort((a, b) => a.localeCompare(b, 'en', { numeric: true }))
    .map((release) => ({ release, directory: join(RUNS, release, name) }))
    .filter(({ directory }) => existsSync(directory));
}

function canRun({ needs, installed }: Scenario): boolean {
  if (needs !== undefined) return canTrace && canBuild;
  const isInstalled = (name: string) =>
    name.startsWith('/') ? existsSync(name) : findProgram(name) !== null;
  return installed === undefined || (canTrace && installed.every(isInstalled));
}

/** Whether this machine must reproduce the stored history. */
function isPinned({ directory }: FenceRun, scenario: Scenario): boolean {
  return mustReproduce(join(directory, 'machine.json'), scenario);
}

/**
 * The fields that are flipped. Where the stored history applies, its replay already notices a deleted legacy branch, and a flip only
 * shows that the run depends on the field. The gate checks that for the fields of the newest version, and the nightly tier for all.
 */
function fieldsToFlip(scenario: Scenario, oldest: FenceRun): Scenario['fences'] {
  if (EFFORT > 1 || !canRun(scenario) || !isPinned(oldest, scenario)) return scenario.fences;
  return newestFieldsOf(scenario);
}

/** The fenced fields that the newest version has changed. */
export function newestFieldsOf(scenario: Scenario): Scenario['fences'] {
  const previous = semanticsOf({ semantics: NEWEST_SEMANTICS - 1, world: 'virtual' });
  return scenario.fences.filter((field) => !isDeepStrictEqual(previous[field], NEWEST[field]));
}

/**
 * Declares the tests of these scenarios: each stored run replays, and the oldest one differs if a fenced field gets its newest value.
 * A flip is compared with an unflipped replay on this machine, so a deleted legacy branch is noticed even where the stored history does not apply.
 */
export function describeFence(
  names: readonly string[],
  isNightly: (name: string) => boolean = () => false,
): void {
  const temporary = temporaryFolder();
  let build: FlippedBuild | undefined;

  const projects = new Map<Scenario, string>();
  /** Builds the project of a scenario once, and returns a fresh copy of it. */
  function projectOf(scenario: Scenario, momus: string): string {
    if (!projects.has(scenario)) {
      const original = temporary(`project-${projects.size}`);
      createProject(original, momus, scenario);
      projects.set(scenario, original);
    }
    const directory = project({});
    cpSync(projects.get(scenario)!, directory, { recursive: true, verbatimSymlinks: true });
    return directory;
  }

  /** `target`: the run's directory, for a comparison with its history, or only its spec file. */
  function replay(scenario: Scenario, run: FenceRun, target: string, fields: Partial<Semantics>): Replay {
    build ??= new FlippedBuild(temporary('momus'));
    build.override(fields);
    const directory = projectOf(scenario, build.root);
    cpSync(run.directory, join(directory, 'run'), { recursive: true });
    const replayed: Replay = JSON.parse(
      momusIn(directory, ['replay', target, '--json', '--runs', '0'], scenario),
    );
    expect(replayed.fingerprint).toMatch(/^[0-9a-f]{16}$/);
    // A test that only sends requests has operations only once they are recorded.
    if (!scenario.fences.includes('omitsRequests')) expect(replayed.counts.operations).toBeGreaterThan(0);
    return replayed;
  }

  const replays = new Map<FenceRun, Replay>();
  function unflipped(scenario: Scenario, run: FenceRun): Replay {
    if (!replays.has(run))
      replays.set(run, replay(scenario, run, isPinned(run, scenario) ? 'run' : 'run/spec.yaml', {}));
    return replays.get(run)!;
  }

  for (const name of names) {
    const scenario = SCENARIOS[name]!;
    const runs = runsOf(name);
    describe.runIf(canRun(scenario))(name, { tags: isNightly(name) ? ['nightly'] : [] }, () => {
      for (const run of runs) {
        const options = otherMachineUnless(!canRun(scenario) || isPinned(run, scenario));
        test(`the run of ${run.release} replays`, options, () => {
          const { same, difference, fingerprint } = unflipped(scenario, run);
          const stored = JSON.parse(readFileSync(join(run.directory, 'run.json'), 'utf8'));
          expect({ same, difference, fingerprint }).toEqual({ same: true, fingerprint: stored.fingerprint });
        });
      }

      const flipOptions = nightlyUnless(IS_GATE || !canRun(scenario) || !isPinned(runs[0]!, scenario));
      for (const field of fieldsToFlip(scenario, runs[0]!))
        test(`the oldest run does not replay if ${field} is flipped`, flipOptions, () => {
          const flipped = replay(scenario, runs[0]!, 'run/spec.yaml', { [field]: NEWEST[field] });
          expect(flipped.fingerprint).not.toBe(unflipped(scenario, runs[0]!).fingerprint);
        });
    });
  }
}
