// @module-tag slow
// @module-tag traced
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { findProgram } from '../../../../src/worlds/local/programs/search-path.ts';
import { ROOT } from '../../../source-files.ts';
import { program, TRACING } from '../../../suite/requirements.ts';
import { withMachine } from '../run-program.ts';

const can = [TRACING, program('javac', 'default-jdk-headless')].every(({ isMet }) => isMet());
const JAVA = findProgram('java') ?? '';

// Each host has its own /tmp, so the files must be elsewhere.
const folder = mkdtempSync(join(realpathSync(join(ROOT, 'node_modules')), '.jvm-test-'));

const SOURCE = `class Store {}
class Other {}
class FileStore extends Store {}
public class Main {
  static Store store;
  public static void main(String[] args) { store = new FileStore(); }
}`;

beforeAll(() => {
  if (!can) return;
  writeFileSync(join(folder, 'Main.java'), SOURCE);
  execFileSync('javac', ['-J-XX:TieredStopAtLevel=1', 'Main.java'], { cwd: folder });
  // As in an incompatible release of a library, the class gets another superclass.
  const file = join(folder, 'FileStore.class');
  writeFileSync(file, readFileSync(file, 'latin1').replace('\x05Store', '\x05Other'), 'latin1');
});
afterAll(() => rmSync(folder, { recursive: true }));

test.runIf(can).each([
  ['java.lang.VerifyError', []],
  ["Unrecognized VM option 'NoSuchFlag'", ['-XX:+NoSuchFlag']],
  ['must be enabled via -XX:+UnlockDiagnosticVMOptions', ['-XX:+PrintInlining']],
])('a JVM that cannot start natively cannot start traced: %s', (error, options) => {
  const args = [...options, '-cp', folder, 'Main'];
  expect(spawnSync(JAVA, args, { encoding: 'utf8' }).stderr).toContain(error);
  const { code, output } = withMachine(1, (_, run) => run(JAVA, ...args));
  expect(output).toContain(error);
  expect(output).not.toContain('Picked up');
  expect(code).toBe(1);
});
