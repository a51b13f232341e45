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

/** A spec as a user would write it, durations with their units. */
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

/** Settings with their times as text; `group` is `model.` for those within the model. */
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
    ...(until !== undefined && { until: written(until) }),
    faults: faults.map(timedFault),
  };
}

function timed<T extends { readonly at: Nanos }>(move: T) {
  return { ...move, at: written(move.at) };
}

function timedFault({ after, ...fault }: ScriptedFault) {
  const plain = timed(withTimes(fault.kind, fault, (time) => written(time as Nanos)));
  return after === undefined ? plain : { ...plain, after: { ...after, by: written(after.by) } };
}

/** Below a microsecond a number of seconds would be written with an exponent, which no duration has. */
function written(at: Nanos): string {
  return at !== 0 && Math.abs(at) < MICROSECOND ? `${at}ns` : `${at / SECOND}s`;
}

/** A spec as YAML that reads back as the same spec, with what is known of the run that failed. */
export function formatSpec(spec: TestSpec, past: PastFailure = { anomalies: [] }): string {
  const { anomalies, rate, faults } = past;
  const noted = anomalies.length === 0 ? {} : { anomalies };
  // JSON output keeps `world: sim` for these runs, since programs read it.
  const auto = isAuto(spec) && { world: AUTO, traced: spec.traced };
  const plain = stringify(
    { ...plainSpec(spec), ...auto, ...noted },
    { lineWidth: 0, aliasDuplicateObjects: false },
  );
  const text = `${VERSION_LINE}${STORED_VERSIONS.spec}\n${plain}`;
  return rate === undefined && faults === undefined ? text : text + recordedBlock({ rate, faults });
}

/** Where the block begins that says what was recorded; it is the last of its file. */
const RECORDED = 'recorded:\n';

/** Begins the line that names the version of the format: a comment, so that releases which know no versions read the file as well. */
const VERSION_LINE = '# formatVersion: ';

/** The version that the text of a spec names. */
export function specVersion(text: string): number | undefined {
  const [, version] = /^(?:# )?formatVersion: (\d+)/m.exec(text) ?? [];
  return version === undefined ? undefined : Number(version);
}

/** Whether two texts of specs say the same, whatever else was recorded of their runs and whichever release wrote them. */
export function isSameSpec(one: string, other: string): boolean {
  return bare(one) === bare(other);
}

function bare(text: string): string {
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
