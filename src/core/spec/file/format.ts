import { Document, isCollection, isSeq, stringify } from 'yaml';
import { STORED_VERSIONS } from '../../../../histories/stored-version.ts';
import { withTimes } from '../../faults/times.ts';
import { MICROSECOND, type Nanos, SECOND } from '../../world/nanos.ts';
import { FIRST_SEMANTICS } from '../../world/semantics.ts';
import { AUTO } from '../../world/world.ts';
import { isAuto } from '../auto-world.ts';
import type { PastFailure } from '../past-failure.ts';
import type { Script, ScriptedFault } from '../script.ts';
import { plainValue } from '../settings/settings.ts';
import { choicesOf, isFunctionTest, type TestSpec } from '../test-spec.ts';
import { withPortablePaths } from './project-paths.ts';

/** Converts a spec to the form that a user would write, with units on durations. */
export function plainSpec(spec: TestSpec): Readonly<Record<string, unknown>> {
  const { script, branch, steering, crash } = spec;
  const moves = {
    ...(script === undefined ? {} : { script: plainScript(script) }),
    ...(branch === undefined ? {} : { branch: timed(branch) }),
    ...(steering && { steering: { ...steering, branches: steering.branches.map(timed) } }),
    ...(crash && { crash }),
  };
  if (!isFunctionTest(spec)) return { ...plainSettings(spec), ...moves };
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
  } = spec;
  const { traced, ...choices } = choicesOf(spec);
  const parameters = Object.keys(systemParameters).length === 0 ? {} : { systemParameters };
  return {
    ...plainSettings({ system, workload, ...parameters, seed, timeLimit, world, semantics, ...choices }),
    ...(traced !== undefined && traced.length > 0 && { traced }),
    ...(failFast && { failFast }),
    ...(images && { images }),
    ...(variables && { variables }),
    ...moves,
  };
}

/** Formats the durations in settings. `group` is the prefix of nested settings, such as `model.`. */
function plainSettings(settings: object, group = ''): Record<string, unknown> {
  const given = Object.entries(settings).filter(([, value]) => value !== undefined);
  return Object.fromEntries(
    given.map(([name, value]) => {
      const isGroup = name === 'model' || name === 'linux';
      return [name, isGroup ? plainSettings(value, `${name}.`) : plainValue(`${group}${name}`, value)];
    }),
  );
}

function plainScript({ operations, faults, until, steady }: Script): unknown {
  return {
    ...(steady && { steady }),
    ...(operations && { operations: operations.map(timed) }),
    ...(until !== undefined && { until: formatNanos(until) }),
    faults: faults.map(timedFault),
  };
}

function timed<T extends { readonly at: Nanos }>(move: T) {
  return { ...move, at: formatNanos(move.at) };
}

function timedFault({ after, ...fault }: ScriptedFault) {
  const plain = timed(withTimes(fault.kind, fault, (time) => formatNanos(time as Nanos)));
  return after === undefined ? plain : { ...plain, after: { ...after, by: formatNanos(after.by) } };
}

/** Formats a time in seconds, or in ns below a microsecond, where seconds would need an exponent that the parser rejects. */
function formatNanos(at: Nanos): string {
  return at !== 0 && Math.abs(at) < MICROSECOND ? `${at}ns` : `${at / SECOND}s`;
}

/** Formats a spec as YAML that parses to the same spec, with the recorded details of its failed run. */
export function formatSpec(spec: TestSpec, past: PastFailure = { anomalies: [] }): string {
  const { anomalies, rate, faults } = past;
  const noted = anomalies.length === 0 ? {} : { anomalies };
  // JSON output keeps `world: sim` for these runs, since programs read it.
  const auto = isAuto(spec) && { world: AUTO, traced: spec.traced };
  const plain = stringify(
    { ...plainSpec(withPortablePaths(spec)), ...auto, ...noted },
    { lineWidth: 0, aliasDuplicateObjects: false },
  );
  const text = `${VERSION_LINE}${STORED_VERSIONS.spec}\n${plain}`;
  return rate === undefined && faults === undefined ? text : text + recordedBlock({ rate, faults });
}

/** The start of the block of recorded details, which is last in its file. */
const RECORDED = 'recorded:\n';

/** Prefix of the format version line. It is a comment, so that releases without format versions can still read the file. */
const VERSION_LINE = '# formatVersion: ';

/** Returns the format version that the text of a spec declares. */
export function specVersion(text: string): number | undefined {
  const [, version] = /^(?:# )?formatVersion: (\d+)/m.exec(text) ?? [];
  return version === undefined ? undefined : Number(version);
}

/** Whether two spec files describe the same spec, ignoring recorded details and differences between releases. */
export function isSameSpec(one: string, other: string): boolean {
  return normalize(one) === normalize(other);
}

function normalize(text: string): string {
  const from = text.startsWith(VERSION_LINE) ? text.indexOf('\n') + 1 : 0;
  const to = text.indexOf(`\n${RECORDED}`);
  // Earlier releases recorded no version of the semantics, and called the `auto` world `sim`.
  const spec = text
    .slice(from, to < 0 ? undefined : to + 1)
    .replace(`\nsemantics: ${FIRST_SEMANTICS}\n`, '\n')
    .replace('\ntraced: []\n', '\n');
  return spec.includes('\nsemantics: ') ? spec : spec.replace(`\nworld: ${AUTO}\n`, '\nworld: sim\n');
}

/** The block of recorded facts, with one line for each fault, since there may be hundreds. */
function recordedBlock({ rate, faults = [] }: Pick<PastFailure, 'rate' | 'faults'>): string {
  const document = new Document({ recorded: { ...rate, faults: faults.map(timedFault) } });
  const list = document.getIn(['recorded', 'faults']);
  if (isSeq(list)) for (const fault of list.items) if (isCollection(fault)) fault.flow = true;
  return document.toString({ lineWidth: 0 });
}
