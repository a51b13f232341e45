import type * as z from 'zod';
import type { Crash } from '../world/crash-points.ts';
import type { Branch, Seed } from '../world/random.ts';
import type { Steering } from '../world/steering.ts';
import type { SystemModel } from '../world/system-model.ts';
import { isSimulated, type WorldKind } from '../world/world.ts';
import type { Accept } from './accept.ts';
import type { NemesisSpec } from './nemesis-text.ts';
import type { PlainParameters } from './plain-parameters.ts';
import type { Script } from './script.ts';
import { ALL_SETTINGS, type SchemaOf, type Settings } from './settings/settings.ts';

/**
 * The complete description of one run, as plain data. In virtual time the same spec gives the same history.
 */
export interface TestSpec extends RunSettings, Choices {
  readonly system: string;
  readonly bugs: readonly string[];
  readonly systemParameters: PlainParameters;
  readonly workload: string;
  readonly workloadParameters: PlainParameters;
  readonly nemeses: readonly NemesisSpec[];
  readonly seed: Seed;
  /** The system model, which limits the faults that nemeses may inject. */
  readonly model: SystemModel;
  /** Whether nemeses may inject faults outside the model. */
  readonly beyondModel: boolean;
  /** Whether the run stops at the first violation that an online checker detects. */
  readonly failFast: boolean;
  /** Blind spots that do not count against a pass: the reason for each, by its name. It has no effect on the run. */
  readonly accept?: Accept;
  /** Names or paths of checkers besides those of the workload. */
  readonly checkers?: readonly string[];
  /** A fixed schedule of operations and faults, used instead of generating them. */
  readonly script?: Script;
  /** The point at which the run switches to different random numbers. Only in virtual time. */
  readonly branch?: Branch;
  /** The decisions of a guided search for this run. Only in virtual time. */
  readonly steering?: Steering;
  /** The run's part in a search of crash points. Only in virtual time. */
  readonly crash?: Crash;
  /**
   * Whether the workload is a function test; ask `isFunctionTest`. Its code decides what happens, so that only the settings with
   * `inFunctions: true` mean anything.
   */
  readonly written?: true;
  readonly world: WorldKind;
  /** Version of the simulation's semantics; absent: the newest. `resolveSpec` always sets it. */
  readonly semantics?: number;
  /** Addresses of the hosts on which servers are started; only in the running world. */
  readonly hosts?: readonly string[];
  /** The container images to use. Default: the images that their names currently refer to. */
  readonly images?: UsedImages;
  /** Variables that a function test and its compose files read from the shell; absent: those that are set now. */
  readonly variables?: UsedVariables;
  /** Only in the linux world. */
  readonly linux?: LinuxSettings;
}

/** Container images by their names in compose files, each as Docker refers to it: `postgres@sha256:...`, or `sha256:...` for one that no registry has. */
export type UsedImages = Readonly<Record<string, string>>;

/** Variables by their names, each with its value; null: it was not set. */
export type UsedVariables = Readonly<Record<string, string | null>>;

/** Whether a spec is one of a function test. Stored specs say it by a field from the first releases. */
export function isFunctionTest({ written }: Pick<TestSpec, 'written'>): boolean {
  return written === true;
}

/** Whether a spec has more than flags can say, so that its seed doesn't repeat its run. */
export function isChanged({
  script,
  steering,
  crash,
}: Pick<TestSpec, 'script' | 'steering' | 'crash'>): boolean {
  return script !== undefined || steering !== undefined || crash !== undefined;
}

/** Whether a search may steer the runs of a test: they repeat, and nothing but their seeds decides them. */
export function canBeExplored(spec: TestSpec): boolean {
  return isSimulated(spec.world) && !isChanged(spec) && spec.branch === undefined;
}

/** Whether the only nemesis is the swarm, so that any pace of faults is within what the test asks for. */
export function isUnderSwarm({ nemeses }: TestSpec): boolean {
  return nemeses.length === 1 && nemeses[0]!.name === 'swarm';
}

/** Names of the settings whose declarations have these properties. */
type Where<Declared> = {
  [Name in keyof Settings]: Settings[Name] extends Declared ? Name : never;
}[keyof Settings];

type SizeName = Where<{ readonly bySystem: true }>;
type ChoiceName = Exclude<Where<{ readonly default: unknown }>, SizeName | `${string}.${string}`>;

/** Size and times of a run, for which a system may have defaults of its own. */
export type RunSettings = { readonly [Name in SizeName]: number };

/** Settings that a spec leaves out where they have their default. */
export type Choices = {
  readonly [Name in ChoiceName]?: Other<z.output<SchemaOf<Name>>, Settings[Name]['default']>;
};

/** A value other than the default; for numbers, which types can't tell apart, any value. */
type Other<Value, Default> = Value extends number ? Value : Exclude<Value, Default>;

/** Settings of the machine in the linux world. */
export type LinuxSettings = {
  readonly [Path in keyof Settings as Path extends `linux.${infer Name}` ? Name : never]: z.output<
    SchemaOf<Path>
  >;
};

const SIZES = ALL_SETTINGS.filter(([, { bySystem }]) => bySystem);
const CHOICES = ALL_SETTINGS.filter(
  ([name, { default: usual, bySystem }]) => usual !== undefined && !bySystem && !name.includes('.'),
);

/** Defaults unless a spec or its system names others; workload, nemeses and model follow from the system and its bugs. */
export const SPEC_DEFAULTS = Object.fromEntries(
  SIZES.map(([name, { default: usual }]) => [name, usual]),
) as RunSettings;

export const LINUX_DEFAULTS = Object.fromEntries(
  ALL_SETTINGS.filter(([name]) => name.startsWith('linux.')).map(([name, { default: usual }]) => [
    name.slice('linux.'.length),
    usual,
  ]),
) as LinuxSettings;

/** The size and times that are given; undefined for the others. */
export function sizesOf(given: { readonly [Name in SizeName]?: number | undefined }) {
  return Object.fromEntries(SIZES.map(([name]) => [name, given[name as SizeName]])) as typeof given;
}

/** The choices that differ from their defaults. */
export function choicesOf(given: { readonly [Name in ChoiceName]?: unknown }): Choices {
  return Object.fromEntries(
    CHOICES.map(([name, { default: usual }]) => [name, given[name as ChoiceName] ?? usual, usual] as const)
      .filter(([, value, usual]) => value !== usual)
      .map(([name, value]) => [name, value]),
  );
}

/** A spec with its settings in their order: names of cells are hashes over the text. */
export function inStoredOrder(spec: TestSpec): TestSpec {
  const names = new Set(ALL_SETTINGS.map(([path]) => path.split('.')[0]!));
  return Object.fromEntries(
    [...names].filter((name) => name in spec).map((name) => [name, spec[name as keyof TestSpec]]),
  ) as unknown as TestSpec;
}
