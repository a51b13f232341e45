import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { execa } from 'execa';
import { ROOT } from '../../source-files.ts';

const url = (file: string) => JSON.stringify(pathToFileURL(join(ROOT, file)).href);

/** The start of a user's module that uses Momus as it was built. */
const IMPORT = `import { requestClient } from ${url('dist/src/index.js')};\n`;

/** A system in a module of a user's; `program` is the body of the class of its nodes. */
export function moduleWith(program = 'onRequest() {} onMessage() {}'): string {
  return `${IMPORT}class Program { ${program} }
export const system = {
  name: 'mine',
  about: 'a system of my own',
  assumes: { network: 'fair-loss', nodes: 'crash-recovery', timing: 'asynchronous' },
  guarantees: { safety: ['linearizable'], liveness: [] },
  serves: { register: ['read', 'write'] },
  deploy: () => ({ program: () => new Program(), client: requestClient }),
};
`;
}

/**
 * Runs a script in a folder as the compiled Momus would: a test runner has a loader of its own, which hides that of Node. The
 * script has \`load\`, which gives a user's system, and \`write\`, and answers with what it passes to \`tell\`.
 */
export async function withCompiledLoader(folder: string, script: string): Promise<unknown> {
  const file = join(folder, 'script.mjs');
  writeFileSync(
    file,
    `import { writeFileSync as write } from 'node:fs';
import { registryWith } from ${url('dist/src/run/user-files/registry-with.js')};
import { thrownBy } from ${url('dist/src/core/errors/thrown.js')};
const load = async (path) => (await registryWith({ system: path })).systems[path];
const tell = (answer) => console.log(JSON.stringify(answer));
${script}`,
  );
  const { stdout } = await execa(process.execPath, [file], { cwd: folder });
  return JSON.parse(stdout);
}
