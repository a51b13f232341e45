// @module-tag slow
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { beforeAll, describe, expect, test, vi } from 'vitest';
import { momus } from '../../cli/momus.ts';
import { temporaryFolder } from '../../histories/temporary.ts';
import { ROOT } from '../../source-files.ts';
import { program } from '../../suite/requirements.ts';
import { batch, CAN_DEBUG, storeRuns } from './kv-project.ts';

const GO = `package main
import "time"
func wait(c chan int) { <-c }
func main() {
  c := make(chan int)
  for i := 0; i < 2; i++ { go wait(c) }
  time.Sleep(2 * time.Second)
  panic("stuck")
}`;

/** The compiler inlines all three functions into `main.main`. The first has a file of its own. */
const NESTED_GO = `package main
import "time"
func middle(n int) {
  inner(n + 1)
}
func outer(n int) {
  middle(n * 2)
}
func main() {
  time.Sleep(2 * time.Second)
  outer(1)
}
//line inner.go:20
func inner(n int) {
  panic(n)
}`;

const temporary = temporaryFolder();

describe.runIf(CAN_DEBUG)('replay --core and --stacks', { tags: ['needs-x64'] }, () => {
  let store: string;
  beforeAll(async () => {
    mkdirSync(temporary('node_modules'));
    symlinkSync(ROOT, temporary('node_modules/momus'));
    store = await storeRuns(temporary('.'));
  });

  test('gdb reads variables and all threads from the core at the violation, and the run is unchanged', async () => {
    const { out } = await momus('replay', 'kv-1', '--core', store);
    expect(out).toContain('✓ the same run');
    const files = /^ {2}gdb (\S+) (\S+n1-kv-101\.core)$/m.exec(out)!.slice(1);
    const commands = batch('p store.first_bad', 'thread apply all bt', 'thread 2', 'p requests > 0');
    const shown = execFileSync('gdb', [...commands, ...files], { encoding: 'utf8', stdio: 'pipe' });
    expect(shown).toMatch(/^\$1 = 7$[\s\S]*^\$2 = 1$/m);
    // All threads but the main one wait in a patched `read`.
    const threads = shown.match(/^Thread \d+ /gm)!.length;
    expect(threads).toBeGreaterThan(5);
    expect(shown.match(/ in serve \(/g)).toHaveLength(threads - 1);
    expect(shown).toContain(' in main (');
  });

  test('a crashed server is shown at its fatal signal', async () => {
    const { out } = await momus('replay', 'kv-2', '--stacks', store);
    expect(out).toMatch(
      /^n1 kv \(PID 101\) at .*, killed by SIGSEGV\n {2}thread \d+\n {4}#0 {2}put \(key=\d.*kv\.c:15$/m,
    );
    expect(out).toMatch(/^ {2}threads \d+, \d+/m);
    expect(out).toContain('✓ the same run');
  });

  test('the core of a crashed server has the details of its signal', async () => {
    const { out } = await momus('replay', 'kv-2', '--core', store);
    const files = /^ {2}gdb (\S+) (\S+n1-kv-101\.core)$/m.exec(out)!.slice(1);
    const commands = ['-batch', '-nx', '-ex', 'p $_siginfo.si_signo', '-ex', 'p $_siginfo.si_code'];
    const shown = execFileSync('gdb', [...commands, ...files], { encoding: 'utf8', stdio: 'pipe' });
    // SIGSEGV, with SEGV_MAPERR.
    expect(shown).toContain('$1 = 11\n$2 = 1\n');
  });

  test('a server that crashes before it is ready is shown', async () => {
    const file = temporary('unstarted.mjs');
    const processes = [{ name: 'server', command: ['sh', '-c', 'kill -SEGV $$'] }];
    writeFileSync(
      file,
      `export const system = {
        name: 'unstarted', about: 'crashes at once', serves: { set: ['add', 'read'] },
        assumes: { network: 'fair-loss', nodes: 'crash-recovery', timing: 'asynchronous' },
        guarantees: { safety: ['linearizable'], liveness: [] },
        deploy: () => ({
          nodes: { default: 1, min: 1, max: 1 }, startsWithin: 5e9, ready: async () => false,
          processes: () => ${JSON.stringify(processes)},
          newClient: () => ({ async open() {}, async invoke() {}, async close() {} }),
        }),
      };`,
    );
    expect((await momus('test', file, '--world', 'virtual', '--seed', '1', store)).out).toContain(
      '✗ crashed',
    );
    const { out, err } = await momus('replay', 'unstarted-1', '--stacks', store);
    expect(out).toMatch(/^n1 sh \(PID \d+\) at .*, killed by SIGSEGV$/m);
    expect(err).not.toContain('please report');
  });

  test.runIf(program('go').isMet())(
    'all goroutines of a stripped Go program are shown at its panic',
    async () => {
      writeFileSync(temporary('stuck.go'), GO);
      execFileSync('go', ['build', '-ldflags=-s -w', 'stuck.go'], { cwd: temporary('.') });
      const { out } = await stacksOf('stuck');
      expect(out).toMatch(
        /exits with code 2\n {2}goroutine 1 \[running\](\n {4}#.*)* main\.main at .*stuck\.go:8$/m,
      );
      expect(out).toMatch(/goroutines \d+, \d+ \[waiting\](\n {4}#.*)* main\.wait at .*stuck\.go:3$/m);
    },
  );

  test.runIf(program('go').isMet())("nested inlined calls are shown as in Go's own traceback", async () => {
    writeFileSync(temporary('nested.go'), NESTED_GO);
    execFileSync('go', ['build', '-ldflags=-s -w', 'nested.go'], { cwd: temporary('.') });
    const { stderr } = spawnSync(temporary('nested'), { encoding: 'utf8' });
    // Go prints "..." for the arguments of an inlined call.
    expect(stderr.match(/^main\.\w+\(\.\.\.\)$/gm)).toHaveLength(3);
    const expected = [...stderr.matchAll(/^(main\.\w+)\(.*\n\t(\S+)/gm)].map(
      ([, name, place]) => `${name} at ${place}`,
    );
    expect((await stacksOf('nested')).out.match(/\bmain\.\w+ at \S+/g)).toEqual(expected);
  });

  test('a library of the project is found, although the program sees it at another path', async () => {
    writeFileSync(temporary('lib.c'), 'void fail(int code) { __builtin_abort(); }');
    writeFileSync(temporary('user.c'), 'void fail(int); int sleep(int); int main() { sleep(2); fail(3); }');
    const gcc = (...args: string[]) => execFileSync('gcc', ['-g', ...args], { cwd: temporary('.') });
    gcc('-shared', '-fPIC', '-o', 'libfail.so', 'lib.c');
    gcc('-o', 'user', 'user.c', '-L.', '-lfail', '-Wl,-rpath,$ORIGIN');
    expect((await stacksOf('user')).out).toMatch(/killed by SIGABRT\n.*fail \(code=3\) at lib\.c:1/s);
  });

  /** Runs a program in a function test until it crashes, and replays that. */
  async function stacksOf(name: string) {
    const file = temporary(`${name}.test.mjs`);
    const body = `async ({ host, sleep }) => { await host('a').start('./${name}'); await sleep('5 s'); }`;
    writeFileSync(file, `import { test } from 'momus/test';\ntest('it', ${body});`);
    await momus('test', file, '--seed=1', store);
    return momus('replay', `${name}.test-it-1`, '--stacks', store);
  }

  test.each([
    [['--core', '--process=db'], /--core: no traced process "db" runs at .*; running: n1 kv \(PID 101\)/],
    [['--stacks', '--at=1h'], /--stacks: the run ended before 3600/],
    [['--core', '--node=n9'], /--node: unknown value "n9"/],
    [['--core', '--inspect'], /--inspect: cannot be combined with --core/],
    [['--process=kv'], /--process: selects a traced process/],
  ])('%s is rejected', async (flags, message) => {
    expect((await momus('replay', 'kv-1', ...flags, store)).err).toMatch(message);
  });

  test('a directory that cannot be created is reported', async () => {
    const { err } = await momus('replay', 'kv-1', `--core=${temporary('kv.c')}`, store);
    expect(err).toMatch(/--core: can't write .*EEXIST/);
  });

  test('--stacks says how to get gdb', async () => {
    vi.stubEnv('PATH', '/nowhere');
    const { err } = await momus('replay', 'kv-1', '--stacks', store).finally(vi.unstubAllEnvs);
    expect(err).toContain('apt-get install gdb');
  });
});
