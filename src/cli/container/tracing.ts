import { join } from 'node:path';
import { runClient } from '../../worlds/compose/images/engines/engine.ts';
import type { Computer } from './computer.ts';
import { bindFlags } from './mounts.ts';
import { inside } from './paths.ts';
import { ownerIn, privilegeFlags } from './privileges.ts';
import { momusItself } from './projects.ts';
import type { Runner } from './runner.ts';

/** Prints the answer of `virtualSupport`. That a native package is missing says nothing: the container will have its own. */
const ASKS = `
const at = (path) => require('node:url').pathToFileURL(process.argv[1] + path);
Promise.all([import(at('/virtual/support.js')), import(at('/world/koffi.js'))]).then(async ([{ virtualSupport }, { KOFFI }]) => {
  const answer = await virtualSupport();
  console.log(JSON.stringify(answer === true || answer.includes(KOFFI) || answer));
});`;

/**
 * Whether containers of this engine can have virtual time; if not, why. The tracer's own check says it, in the bare image of Node: so the answer comes before
 * anything is built or installed, and nothing here knows which processors the tracer supports.
 */
export async function tracingSupport(
  runner: Runner,
  computer: Computer,
  nodeImage: string,
): Promise<true | string> {
  const { platform } = computer;
  const { project, folder } = momusItself();
  const flags = [
    ...privilegeFlags({ traces: true, makesNodes: false }, ownerIn(runner, computer)),
    ...bindFlags([{ path: project.root, isWritable: false }], platform),
  ];
  const sources = inside(join(folder, 'dist', 'src'), platform);
  const args = ['run', '--rm', ...flags, '--entrypoint', 'node', nodeImage, '-e', ASKS, sources];
  return runClient(runner.engine.client, args)
    .then(JSON.parse)
    .catch(({ message }: Error) => `the check did not run in ${nodeImage}: ${message.replace(/\s+/g, ' ')}`);
}
