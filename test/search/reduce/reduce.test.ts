import { expect, test } from 'vitest';
import { resolveSpec } from '../../../src/core/spec/resolve.ts';
import type { TestSpec } from '../../../src/core/spec/test-spec.ts';
import { causesOf } from '../../../src/findings/causes-of.ts';
import { classId } from '../../../src/findings/finding-id.ts';
import { KnownBugs } from '../../../src/findings/known.ts';
import { registry } from '../../../src/run/registry.ts';
import type { WholeRun } from '../../../src/search/executor/chunk.ts';
import { reduce } from '../../../src/search/reduce/reduce.ts';
import { historyOf } from '../../../src/search/shrink/trial-runs.ts';

const ETCD = resolveSpec({ system: 'etcd', seed: 1 }, registry);
const FAULTS = {
  cut: { kind: 'network/cut', grudge: { n1: ['n2'] }, mode: 'drop' },
  pause: { kind: 'process/pause', node: 'n1' },
  slow: { kind: 'disk/slow', node: 'n1', fsync: 1 },
  kill: { kind: 'process/kill', node: 'n2' },
  power: { kind: 'disk/lose-unsynced', node: 'n3', fate: 'lost' },
  eio: { kind: 'disk/eio', node: 'n1', probability: 1 },
};
type Name = keyof typeof FAULTS;

/** A trial as a simulated bug sees it. Attempt 0 is the original run's schedule. */
interface Trial {
  has(...names: Name[]): boolean;
  /** Whether a power loss takes this file. */
  loses(file: string): boolean;
  readonly attempt: number;
  readonly settings: string;
}

const FILES = ['wal', 'index', 'messages.log'];

const isSpared = ({ script }: TestSpec, file: string) =>
  script!.faults.some((fault) => 'spares' in fault && fault.spares!.split(' ').includes(file));

/** A run in which the faults of this spec precede a lost write. */
function failingRun(spec: TestSpec, lost = 1): WholeRun {
  const files = FILES.filter((file) => !isSpared(spec, file)).map((file) => ({ file }));
  const history = spec
    .script!.faults.flatMap(({ at, kind, ...value }) =>
      ['invoke', 'info'].map(
        (type) =>
          `${JSON.stringify({ time: at, process: 'nemesis', type, f: kind, value: type === 'info' ? { ...value, lost: files } : value })}\n`,
      ),
    )
    .join('');
  const verdicts = [
    { checker: 'any', valid: false, counts: { lost }, anomalies: [{ kind: 'lost', message: '', ops: [] }] },
  ];
  return { outcome: { spec, verdicts, beyond: [] }, history } as unknown as WholeRun;
}

function reduced(
  names: Name[],
  fails: (trial: Trial) => boolean | number | 'no verdict',
  {
    alsoKnown = [] as string[],
    knownFiles = undefined as string[] | undefined,
    known = [] as string[],
    knownSettings = [] as string[],
    settings = '',
    width = 1,
    test = ETCD,
  } = {},
) {
  const faults = names.map((name, i) => ({ at: i + 1, ...FAULTS[name] }));
  const whole = failingRun({
    ...test.spec,
    world: 'virtual',
    systemParameters: { settings },
    script: { faults },
  } as TestSpec);
  const [cause] = causesOf(test, whole.outcome, historyOf(whole));
  const perform = async (spec: TestSpec) => {
    const { faults: present, steady } = resolveSpec(spec, registry).spec.script!;
    const trial: Trial = {
      has: (...wanted) => wanted.some((name) => present.some(({ kind }) => kind === FAULTS[name].kind)),
      loses: (file) => trial.has('power') && !isSpared(spec, file),
      attempt: steady ? Number(String(spec.seed).split('/')[1] ?? 0) + 1 : 0,
      settings: String(spec.systemParameters.settings ?? ''),
    };
    const end = fails(trial);
    if (end === 'no verdict') return end;
    return Number(end) > 0 ? failingRun(spec, Number(end)) : 'passed';
  };
  const entries = known.map((needs) => ({
    id: classId('etcd', 'lost data', needs, knownSettings, knownFiles),
    needs,
    files: knownFiles,
    settings: knownSettings,
  }));
  const others = alsoKnown.map((needs) => ({ id: classId('etcd', 'lost data', needs), needs }));
  const runner = { width, perform, isOver: () => false, onOtherCauses() {} };
  return reduce(
    { test, cause: cause!, whole },
    new KnownBugs([...entries, ...others], new Map()).of(cause!),
    runner,
  );
}

const ALL: Name[] = ['cut', 'slow', 'kill', 'power', 'eio'];

test.each<[string, string[], (trial: Trial) => boolean]>([
  ['no fault', [], () => true],
  ['delay', ['partition'], ({ has }) => has('cut')],
  ['delay', ['pause'], ({ has }) => has('pause', 'kill', 'power')],
  ['crash', ['kill'], ({ has }) => has('kill', 'power')],
  ['power loss', ['power loss'], ({ has }) => has('power')],
  ['disk error', ['disk error'], ({ has }) => has('eio')],
])(
  'a new failure gets the mildest class that shows it, %s, and needs only %j',
  async (needs, faults, bug) => {
    const result = await reduced(ALL, bug);
    expect(result).toMatchObject({ needs, cause: { id: classId('etcd', 'lost data', needs), faults } });
    expect(result.isInconclusive).toBeUndefined();
    expect(await reduced(ALL, bug, { width: 4 })).toEqual(result);
  },
);

test('one replay shows that a failure is known', async () => {
  const result = await reduced(['cut', 'kill', 'eio'], ({ has }) => has('cut'), { known: ['delay'] });
  expect([result.cause, result.trials]).toEqual([undefined, 1]);
});

test('a failure that persists without the known class is new', async () => {
  const bugs = ({ has }: Trial) => has('cut', 'eio');
  expect(await reduced(ALL, bugs, { known: ['delay'] })).toMatchObject({ needs: 'disk error' });
});

test.each<[Name, string, Name]>([
  ['eio', 'crash', 'kill'],
  ['kill', 'delay', 'cut'],
])('a failure after %s is the known %s if %s shows it too', async (fault, known, milder) => {
  const { explainedBy } = await reduced([fault], ({ has }) => has(fault, milder), { known: [known] });
  expect(explainedBy).toBe(classId('etcd', 'lost data', known));
});

test('a failure after kills is known if pauses show it too', async () => {
  const result = await reduced(
    ['kill'],
    ({ has, attempt }) => (has('kill') && attempt < 2) || (has('pause') && attempt === 3),
    { known: ['delay'] },
  );
  expect(result).toMatchObject({ explainedBy: classId('etcd', 'lost data', 'delay'), despite: 'crash' });
});

test.each<[string, string | undefined, (trial: Trial) => boolean | number]>([
  ['is far larger with power losses', 'power loss', ({ has }) => (has('power') ? 40 : has('kill') && 2)],
  ['fails with any kill', undefined, ({ has }) => has('kill', 'power')],
  ['depends on the schedule', undefined, ({ has, attempt }) => has(attempt % 2 === 0 ? 'power' : 'kill')],
  ['needs a power loss', 'power loss', ({ has }) => has('power')],
  [
    'needs a power loss, although the known bug strikes in its own run',
    'power loss',
    ({ has, attempt }) => has('power') || (has('kill') && attempt === 0),
  ],
  [
    'needs a power loss, beside the known bug',
    'power loss',
    ({ has, attempt }) => has('power') || (has('kill') && attempt % 2 === 1),
  ],
])('with a known crash, a loss that %s has the new class %s', async (_, needs, bug) => {
  expect((await reduced(['power'], bug, { known: ['crash'] })).needs).toBe(needs);
});

test('a known delay bug that some seeds show does not hide a bug that every kill shows', async () => {
  const bugs = ({ has, attempt }: Trial) => has('kill') || (has('pause') && attempt === 3);
  expect((await reduced(['kill'], bugs, { known: ['delay'] })).needs).toBe('crash');
});

test('a failure that only its own schedule shows is inconclusive', async () => {
  const result = await reduced(
    ['cut', 'kill'],
    ({ has, attempt }) => has('cut') && has('kill') && attempt === 0,
  );
  expect(result).toMatchObject({ needs: 'crash', isInconclusive: true });
});

const SETTINGS = 'a=1;b=2;c=3;sync=never;d=4;e=5';

test.each<[string, string[], (trial: Trial) => boolean]>([
  ['needs one', ['sync=never'], ({ settings }) => settings.includes('sync')],
  ['needs two', ['a=1', 'sync=never'], ({ settings }) => /a=1.*sync/.test(settings)],
  ['needs none', [], () => true],
  [
    'vanishes with any change of its schedule',
    [],
    ({ settings, attempt }) => settings === SETTINGS && attempt === 0,
  ],
])('of the drawn settings, a failure that %s lists %j', async (_, settings, bug) => {
  const result = await reduced(['kill'], (trial) => trial.has('kill') && bug(trial), { settings: SETTINGS });
  expect(result.settings).toEqual(settings);
});

test('a known finding that needs a setting does not hide a failure that persists without it', async () => {
  const options = { known: ['crash'], knownSettings: ['sync'], settings: SETTINGS };
  const known = await reduced(
    ['kill'],
    ({ has, settings }) => has('kill') && settings.includes('sync'),
    options,
  );
  expect(known.cause).toBeUndefined();
  expect(await reduced(['kill'], ({ has }) => has('kill'), options)).toMatchObject({
    needs: 'crash',
    settings: [],
  });
});

test('a documented weakness does not hide a failure that persists without its faults', async () => {
  const options = { test: resolveSpec({ system: 'nats', seed: 1 }, registry) };
  expect((await reduced(['cut', 'power'], ({ has }) => has('power'), options)).cause).toBeUndefined();
  const other = await reduced(['cut', 'power'], ({ has }) => has('cut'), options);
  expect([other.needs, other.cause!.documented]).toEqual(['delay', undefined]);
});

test.each<[string, string[], (trial: Trial) => boolean]>([
  ['one file', ['index'], ({ loses }) => loses('index')],
  ['two files', ['index', 'wal'], ({ loses }) => loses('index') && loses('wal')],
  ['either of two files', ['index', 'wal'], ({ loses }) => loses('index') || loses('wal')],
  ['no file', [], ({ has }) => has('power')],
])('a failure that needs the loss of %s lists %j, which are part of its ID', async (_, files, bug) => {
  const id = classId('etcd', 'lost data', 'power loss', [], files);
  expect(await reduced(['power'], bug)).toMatchObject({ files, cause: { id } });
});

test.each<[string[], string[] | undefined, (trial: Trial) => boolean]>([
  [['power loss'], undefined, ({ loses }) => loses('wal')],
  [['power loss'], ['index'], ({ loses }) => loses('index')],
  [['power loss'], ['index'], ({ loses }) => loses('wal') || loses('index')],
  [['power loss', 'crash'], ['index'], ({ loses }) => loses('index')],
])('with the loss of wal known for %j, the new files are %j', async (known, files, bug) => {
  const result = await reduced(['power'], bug, {
    known: known.slice(0, 1),
    knownFiles: ['wal'],
    alsoKnown: known.slice(1),
  });
  expect(result.files).toEqual(files);
});

test.each<[true | undefined, (trial: Trial) => boolean | 'no verdict']>([
  [true, () => 'no verdict'],
  [undefined, ({ attempt }) => (attempt === 0 ? 'no verdict' : false)],
])('isUndecided is %s unless some replay has a verdict', async (isUndecided, bug) => {
  const result = await reduced(['cut'], bug, { known: ['delay'] });
  expect([result.cause, result.isUndecided]).toEqual([undefined, isUndecided]);
});

test('a known loss that needs a setting does not hide the loss of the same file without that setting', async () => {
  const options = { known: ['power loss'], knownSettings: ['sync'], knownFiles: ['wal'], settings: SETTINGS };
  expect(await reduced(['power'], ({ loses }) => loses('wal'), options)).toMatchObject({
    files: ['wal'],
    settings: [],
  });
});
