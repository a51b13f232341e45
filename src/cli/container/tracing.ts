import { join } from 'node:path';
import { runClient } from '../../worlds/compose/images/engines/engine.ts';
import type { Computer } from './computer.ts';
import { bindFlags } from './mounts.ts';
import { containerPath } from './paths.ts';
import { ownerIn, privilegeFlags } from './privileges.ts';
import { locateMomus } from './projects.ts';
import type { Runner } from './runner.ts';

/**
 * A script that prints, as JSON, the reason from `whyNoVirtualTime`, or true if there is none. It ignores a missing
 * native package, which the container installs later.
 */
export const PROBE_SCRIPT = `
const at = (path) => require('node:url').pathToFileURL(process.argv[1] + '/cli/container/' + path);
Promise.all([import(at('../../worlds/traced/support.js')), import(at('../../core/runtime/koffi.js'))]).then(async ([{ whyNoVirtualTime }, { KOFFI }]) => {
  const reason = await whyNoVirtualTime();
  console.log(JSON.stringify(reason === undefined || reason.includes(KOFFI) || reason));
});`;

/**
 * Returns the reason why this engine's containers do not support virtual time, or undefined if they do. It runs the
 * tracer's own check in the plain Node image, so nothing is built or installed first, and the list of supported CPUs
 * is not duplicated here.
 */
export async function whyContainerCannotTrace(
  runner: Runner,
  computer: Computer,
  nodeImage: string,
): Promise<string | undefined> {
  const { platform } = computer;
  const { project, folder } = locateMomus();
  const flags = [
    ...privilegeFlags({ traces: true, runsLinuxWorld: false }, ownerIn(runner, computer)),
    ...bindFlags([{ path: project.root, isWritable: false }], platform),
  ];
  const sources = containerPath(join(folder, 'dist', 'src'), platform);
  const args = ['run', '--rm', ...flags, '--entrypoint', 'node', nodeImage, '-e', PROBE_SCRIPT, sources];
  return runClient(runner.engine.client, args)
    .then((output): unknown => JSON.parse(output))
    .then((result) => (result === true ? undefined : String(result)))
    .catch(({ message }: Error) => `the check did not run in ${nodeImage}: ${message.replace(/\s+/g, ' ')}`);
}
