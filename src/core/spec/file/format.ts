import { Document, isCollection, stringify, visit } from 'yaml';
import { STORED_VERSIONS } from '../../../../histories/stored-version.ts';
import { printable } from '../../../../histories/text/printable.ts';
import { withTimes } from '../../faults/times.ts';
import { MICROSECOND, type Nanos, SECOND } from '../../world/nanos.ts';
import { AUTO } from '../../world/world.ts';
import { isAuto } from '../auto-world.ts';
import type { PastFailure } from '../past-failure.ts';
import type { Script, ScriptedFault } from '../script.ts';
import { withoutSecrets } from '../secret-parameters.ts';
import { plainValue } from '../settings/settings.ts';
import { choicesOf, isFunctionTest, type TestSpec } from '../test-spec.ts';
import { withPortablePaths } from './project-paths.ts';

/** Like `plainSpec`, without secrets. Use it for everything that is stored or printed. */
export function publicSpec(spec: TestSpec): Readonly<Record<string, unknown>> {
  return plainSpec(withoutSecrets(spec));
}

/** Converts a spec to the form that a user would write, with units on durations. */
export function plainSpec(spec: TestSpec): Readonly<Record<string, unknown>> {
  const { script, branch, steering, crash, interleave, trial } = spec;
  const scheduling = {
    ...(script === undefined ? {} : { script: plainScript(script) }),
    ...(branch === undefined ? {} : { branch: withFormattedTime(branch) }),
    ...(steering && { steering: { ...steering, branches: steering.branches.map(withFormattedTime) } }),
    ...(crash && { crash }),
    ...(interleave !== undefined && { interleave }),
    ...(trial && { trial: plainTrial(trial) }),
  };
  if (!isFunctionTest(spec)) return { ...plainSettings(spec), ...scheduling };
  const {
    system,
    systemParameters,
    workload,
    seed,
    timeLimit,
    world,
    semantics,
    failFast,
    images,
    variables,
    sharedStarts,
  } = spec;
  const { traced, ...choices } = choicesOf(spec);
  const parameters = Object.keys(systemParameters).length === 0 ? {} : { systemParameters };
  return {
    ...plainSettings({ system, workload, ...parameters, seed, timeLimit, world, semantics, ...choices }),
    ...(traced !== undefined && traced.length > 0 && { traced }),
    ...(failFast && { failFast }),
    ...(images && { images }),
    ...(sharedStarts !== undefined && { sharedStarts }),
    ...(variables && { variables }),
    ...scheduling,
  };
}

/** Formats the durations in settings. `group` is the prefix of nested settings, such as `model.`. */
function plainSettings(settings: object, group = ''): Record<string, unknown> {
  const entries = Object.entries(settings).filter(([, value]) => value !== undefined);
  return Object.fromEntries(
    entries.map(([name, value]) => {
      const isGroup = name === 'model' || name === 'linux';
      return [name, isGroup ? plainSettings(value, `${name}.`) : plainValue(`${group}${name}`, value)];
    }),
  );
}

function plainScript({ operations, faults, until, steady, floating }: Script): unknown {
  return {
    ...(floating && { floating }),
    ...(steady && { steady }),
    ...(operations && { operations: operations.map(withFormattedTime) }),
    ...(until !== undefined && { until: formatNanos(until) }),
    faults: faults.map(formatFaultTimes),
  };
}

function withFormattedTime<T extends { readonly at: Nanos }>(move: T) {
  return { ...move, at: formatNanos(move.at) };
}

function formatFaultTimes({ after, ...fault }: ScriptedFault) {
  const plain = withFormattedTime(withTimes(fault.kind, fault, (time) => formatNanos(time as Nanos)));
  return after === undefined ? plain : { ...plain, after: { ...after, by: formatNanos(after.by) } };
}

/** Formats a time in seconds, or in ns below a microsecond, where seconds would need an exponent that the parser rejects. */
function formatNanos(at: Nanos): string {
  return at !== 0 && Math.abs(at) < MICROSECOND ? `${at}ns` : `${at / SECOND}s`;
}

/** Formats a spec as YAML that parses to the same spec, with the recorded details of its failed run. */
export function formatSpec(spec: TestSpec, past: PastFailure = { anomalies: [] }): string {
  const { anomalies, semantics, ...recorded } = past;
  const anomalyField = anomalies.length === 0 ? {} : { anomalies };
  const plain = stringify({ ...storedForm(spec, semantics), ...anomalyField }, YAML_OPTIONS);
  return `${VERSION_LINE}${STORED_VERSIONS.spec}\n${plain}${recordedBlock(recorded, spec)}`;
}

/** Like `formatSpec`, for a file that people review: it begins with what fails, and has one line for each operation and fault. */
export function formatRegression(
  spec: TestSpec,
  { anomalies, semantics, ...recorded }: PastFailure,
  message = '',
): string {
  const summary = printable(message.trim().split('\n', 1)[0]!);
  const lines = summary.match(/\S.{0,99}(?=\s|$)|\S{100}/g) ?? [];
  const comment = lines.slice(0, MAX_COMMENT_LINES).map((line) => `# ${line}\n`);
  const { script, ...settings } = storedForm(spec, semantics);
  const plain = compactYaml({ ...(anomalies.length > 0 && { anomalies }), ...settings, script });
  return `${VERSION_LINE}${STORED_VERSIONS.spec}\n${comment.join('')}${plain}${recordedBlock(recorded, spec)}`;
}

const MAX_COMMENT_LINES = 5;
const YAML_OPTIONS = { lineWidth: 0, aliasDuplicateObjects: false };

function storedForm(spec: TestSpec, semantics = spec.semantics): Record<string, unknown> {
  // Only the YAML form says `world: auto`. JSON output keeps `world: sim`, because other programs parse it.
  const auto = isAuto(spec) && { world: AUTO, traced: spec.traced };
  return { ...plainSpec(withPortablePaths(withoutSecrets(spec))), ...auto, semantics };
}

/** Formats data with one line for each item of a list, since there may be hundreds. */
function compactYaml(data: object): string {
  const document = new Document(data, YAML_OPTIONS);
  visit(document, {
    Seq(_, { items }) {
      for (const item of items) if (isCollection(item)) item.flow = true;
    },
  });
  return document.toString(YAML_OPTIONS);
}

/** The first line of the block of recorded details, which comes last in a spec file. */
const RECORDED = 'recorded:\n';

/** Prefix of the format version line. It is a comment, so that releases without format versions can still read the file. */
const VERSION_LINE = '# formatVersion: ';

/** Returns the format version that the text of a spec declares. */
export function specVersion(text: string): number | undefined {
  const [, version] = /^(?:# )?formatVersion: (\d+)/m.exec(text) ?? [];
  return version === undefined ? undefined : Number(version);
}

/** Whether two spec files describe the same spec, ignoring recorded details. */
export function isSameSpec(first: string, second: string): boolean {
  return normalize(first) === normalize(second);
}

function normalize(text: string): string {
  const from = text.startsWith(VERSION_LINE) ? text.indexOf('\n') + 1 : 0;
  const to = text.indexOf(`\n${RECORDED}`);
  return text.slice(from, to < 0 ? undefined : to + 1).replace('\ntraced: []\n', '\n');
}

/** Formats the block of recorded details, or nothing if there are none. */
function recordedBlock(
  { rate, cost, recipe, script, faults, ...others }: Omit<PastFailure, 'anomalies' | 'semantics'>,
  { variables }: TestSpec,
): string {
  const { variables: _, ...publicRecipe } = withoutSecrets({ ...recipe, variables });
  const recorded = {
    ...rate,
    cost: cost && formatNanos(cost),
    recipe: recipe && plainSettings(withPortablePaths(publicRecipe)),
    script: script && { ...script, cost: formatNanos(script.cost) },
    ...others,
    faults: faults?.map(formatFaultTimes),
  };
  return Object.values(recorded).every((value) => value === undefined) ? '' : compactYaml({ recorded });
}

function plainTrial(trial: NonNullable<TestSpec['trial']>): Readonly<Record<string, unknown>> {
  const times = (['delay', 'start', 'settle', 'recovery'] as const).filter(
    (name) => trial[name] !== undefined,
  );
  return { ...trial, ...Object.fromEntries(times.map((name) => [name, formatNanos(trial[name]!)])) };
}
