// @module-tag slow
// @module-tag traced
import { execSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { afterEach, describe, expect, test, vi } from 'vitest';
import { CoverageTally } from '../../../../src/core/code-coverage/coverage-tally.ts';
import { HitCollector } from '../../../../src/core/code-coverage/hit-collector.ts';
import { beginMeasuring, requestedMeasurement } from '../../../../src/core/code-coverage/measurement.ts';
import type { CoverageReport, FunctionCoverage } from '../../../../src/core/code-coverage/report.ts';
import { goScope, nativeScope } from '../../../../src/worlds/traced/coverage/scope.ts';
import { GCC, GO, GXX, RUST, TRACING } from '../../../suite/requirements.ts';
import { runProgram } from '../run-program.ts';
import { buildNative } from './native-build.ts';

afterEach(() => {
  beginMeasuring(undefined);
  vi.unstubAllEnvs();
});

/** Runs `server` in a directory, which must succeed. */
async function measure(directory: string): Promise<CoverageReport & { functions: FunctionCoverage[] }> {
  vi.stubEnv('XDG_CACHE_HOME', directory);
  using collector = new HitCollector();
  const [{ code }, takeHits] = await collector.measure(async () => {
    beginMeasuring(requestedMeasurement());
    return runProgram(1, join(directory, 'server'));
  });
  expect(code).toBe(0);
  const tally = new CoverageTally({ previous: [] });
  tally.add(takeHits()!);
  const { report } = tally;
  return { ...report, functions: report.programs.flatMap(({ functions }) => functions) };
}

function namesOf(functions: readonly FunctionCoverage[], hasRun: boolean): string[] {
  return [...new Set(functions.filter((one) => one.hasRun === hasRun).map(({ name }) => name))].sort();
}

/** Whether each line of a file has run. */
function linesOf(functions: readonly FunctionCoverage[], file: string): Record<number, boolean> {
  const result: Record<number, boolean> = {};
  for (const { lines, missed } of functions.filter((one) => one.file === file))
    for (const line of lines) result[line] ||= !missed.includes(line);
  return result;
}

/** The lines that end in `// ran` or `// never`. */
function markedLines(file: string): Record<number, boolean> {
  const lines = [...readFileSync(file, 'utf8').split('\n').entries()];
  const marked = lines.filter(([, text]) => / \/\/ (?:ran|never)$/.test(text));
  return Object.fromEntries(marked.map(([i, text]) => [i + 1, text.endsWith('ran')]));
}

const C = 'gcc log.c main.c -o server';
const LIBRARY = 'gcc -g -O2 -shared -fPIC log.c -o liblog.so && gcc -g main.c -o server';

const LANGUAGES = [
  {
    file: 'log.c',
    needs: GCC,
    ran: ['append', 'handle', 'main', 'serve'],
    never: ['compact', 'repair'],
    builds: [
      `${C} -g`,
      `${C} -g -O2`,
      `${C} -gdwarf-4 -gz -O2 -no-pie`,
      `${C} -g1 -O2`,
      `${C} -g -O2 -flto -rdynamic`,
      `${C} -g -O2 -ffunction-sections -Wl,--gc-sections,-u,compact`,
      `${C} -g -O2 && objcopy --only-keep-debug server s.debug && objcopy -S --add-gnu-debuglink=s.debug server`,
      `${LIBRARY} -L. -llog -Wl,-rpath,$PWD`,
      `${LIBRARY} -DPLUGIN=\\"$PWD/liblog.so\\"`,
    ],
  },
  {
    file: 'store.cc',
    needs: GXX,
    ran: ['kv::Log::append', 'main', 'main::{lambda}'],
    never: ['kv::Log::truncate'],
    builds: ['g++ -g store.cc -o server', 'g++ -g -O2 store.cc -o server'],
  },
  {
    file: 'kv.rs',
    needs: RUST,
    ran: ['kv::Log::append', 'kv::main', 'kv::sync'],
    never: ['kv::Log::truncate'],
    builds: ['rustc --edition 2024 -g kv.rs -o server', 'rustc --edition 2024 -g -O kv.rs -o server'],
  },
];

for (const { file, needs, ran, never, builds } of LANGUAGES)
  test.runIf(TRACING.isMet() && needs.isMet()).each(builds)('lines and functions of %s', async (command) => {
    const directory = buildNative(command);
    const { functions } = await measure(directory);
    const source = join(directory, file);
    expect(linesOf(functions, source)).toMatchObject(markedLines(source));
    expect(namesOf(functions, true)).toEqual(expect.arrayContaining(ran));
    expect(namesOf(functions, false)).toEqual(never);
    expect(
      functions.filter((one) => one.isLibrary || one.file !== join(directory, basename(one.file))),
    ).toEqual([]);
  });

describe.runIf(TRACING.isMet() && GCC.isMet())('a C program', () => {
  test('has the same coverage as with gcov', async () => {
    const directory = buildNative(`${C} -g && gcc --coverage log.c main.c -o oracle && ./oracle`);
    const { files } = JSON.parse(
      execSync('gcov -j -t oracle-log.gcda', { cwd: directory, encoding: 'utf8' }),
    );
    const lines: { line_number: number; count: number }[] = files[0].lines;
    expect(linesOf((await measure(directory)).functions, join(directory, 'log.c'))).toMatchObject(
      Object.fromEntries(lines.map(({ line_number, count }) => [line_number, count > 0])),
    );
  });

  test.each([
    [C, 'functions'],
    [`${C} -g -gsplit-dwarf`, 'lines'],
  ])('from %s counts %s', async (command, unit) => {
    const { programs, functions } = await measure(buildNative(command));
    expect(programs).toMatchObject([{ unit }]);
    expect(namesOf(functions, true)).toEqual(['append', 'handle', 'is_intact', 'main', 'quorum', 'serve']);
    expect(namesOf(functions, false)).toEqual(['compact', 'repair']);
  });

  test.each([
    ['main.c', 'log.c'],
    ['log.c', 'main.c'],
  ])('with lines only for %s counts the functions of %s', async (described, other) => {
    const padding = 'for i in $(seq 20); do echo "void f$i(void) {}"; done > more.c';
    const command = `${padding} && gcc -g -c ${described} -o a.o && gcc a.o ${other} more.c -o server`;
    const { functions } = await measure(buildNative(command));
    const ran = functions.filter(({ hasRun }) => hasRun);
    expect(Object.fromEntries(ran.map((one) => [one.name, one.isLibrary ?? false]))).toMatchObject({
      main: false,
      append: true,
    });
  });

  test.each([
    ['no symbols', `${C} -s`],
    ['unreadable', `${C} -g && objcopy --update-section .debug_abbrev=main.c server`],
  ])('runs without coverage, for the reason "%s"', async (reason, command) => {
    expect(await measure(buildNative(command))).toMatchObject({ programs: [], unmeasured: [{ reason }] });
  });
});

test.runIf(TRACING.isMet() && GO.isMet()).each(['-ldflags=-s', '-buildmode=pie -trimpath'])(
  'a Go program with %s has the same coverage as with go build -cover',
  async (flags) => {
    const oracle =
      'go build -cover -o oracle main.go && GOCOVERDIR=. ./oracle && go tool covdata textfmt -i=. -o=blocks';
    const directory = buildNative(`go build ${flags} -o server main.go && ${oracle}`);
    const expected: Record<number, boolean> = {};
    const blocks = readFileSync(join(directory, 'blocks'), 'utf8').matchAll(
      /:(\d+)\.\d+,(\d+)\.\d+ \d+ (\d+)$/gm,
    );
    for (const [, first, last, count] of blocks)
      for (let line = Number(first); line <= Number(last); line++) expected[line] ||= count !== '0';
    const { functions } = await measure(directory);
    const compared = Object.entries(linesOf(functions, functions[0]!.file)).filter(
      ([line]) => line in expected,
    );
    const agreeing = compared.filter(([line, hasRun]) => expected[Number(line)] === hasRun);
    expect(compared.length).toBeGreaterThan(20);
    expect(agreeing.length / compared.length).toBeGreaterThan(0.9);
    expect(namesOf(functions, true)).toEqual(expect.arrayContaining(['main.(*progress).update', 'main.sum']));
    expect(namesOf(functions, false)).toEqual(['main.repair']);
  },
);

test.each([
  [
    'example.com/kv/wal.(*WAL).cut',
    'example.com/kv/wal/wal.go',
    { name: 'wal.(*WAL).cut', package: 'example.com/kv/wal' },
  ],
  [
    'go.etcd.io/raft/v3.newLog',
    'go.etcd.io/raft/v3@v3.6.0/log.go',
    { name: 'raft/v3.newLog', package: 'go.etcd.io/raft/v3', isLibrary: true },
  ],
  ['main.get', 'example.com/kv/cmd_string.go', { name: 'main.get', package: 'main' }],
  ['net/http.Serve', 'net/http/server.go', null],
  ['example.com/kv/pb.(*Put).Reset', 'example.com/kv/pb/kv.pb.go', null],
  ['main.main.gowrap1', 'example.com/kv/main.go', null],
  ['main.(*indexes).Len', '<autogenerated>', null],
])('the scope of %s in Go', (name, file, expected) => {
  expect(goScope('example.com/kv/main.go', 'runtime/proc.go')({ name, file, line: 1 })).toEqual(expected);
});

test.runIf(TRACING.isMet() && RUST.isMet())('counts functions if only the runtime has lines', async () => {
  const { functions } = await measure(buildNative('rustc --edition 2024 -O kv.rs -o server'));
  expect(functions.find(({ name }) => name === 'kv::main')).toMatchObject({ file: '', hasRun: true });
});

const REGISTRY = '/home/a/.cargo/registry/src/example-1949cf8c6b5b557f';

test.each([
  ['kv::Log::append', '/kv/src/log.rs', { package: 'kv' }],
  ['kv::Log::append', '/kv/src/log.cc', { package: '/kv/src' }],
  ['kv::Log::append', '', { package: 'kv' }],
  ['redb::Table::get', `${REGISTRY}/redb-5.0.1/src/table.rs`, { package: 'redb', isLibrary: true }],
  ['luaV_execute', '/redis/deps/lua/lvm.c', { package: '/redis/deps/lua', isLibrary: true }],
  ['core::mem::swap', '/rustc/20ddd0171/library/core/src/mem/mod.rs', null],
  ['gimli::Reader::read', '/cargo/registry/25cdd57fae9f0462/gimli-0.34.0/src/read.rs', null],
  ['kv::Put::encode', '/kv/target/debug/build/kv-4e445dc63cc7a49c/out/kv.rs', null],
  ['kv::Put::encode', '/kv/target/debug/build/kv/4e445dc63cc7a49c/out/kv.rs', null],
  ['kv::Put::Clear', '/kv/build/kv.pb.cc', null],
  ['std::vector::clear', '/usr/include/c++/16/bits/stl_vector.h', null],
  ['gimli::Reader::read', '', null],
  ['_GLOBAL__sub_I_main', '', null],
  ['__udivti3', '', null],
  ['__wt_log_write', '', { package: '' }],
])('the scope of %s in "%s" is %j', (name, file, expected) => {
  expect(nativeScope({ name, file, line: 1 })).toEqual(expected && { name, ...expected });
});
