import { UsageError } from '../../../../core/errors/usage-error.ts';
import { ANTITHESIS_LINES_TO, LINES_FILE } from '../../../../core/world/program-lines.ts';
import { STOP_FAULTS, type TestCommand } from '../../../../core/world/test-commands.ts';
import { testCommandsOf } from '../../../compose/host/test-commands.ts';
import type { ComposeProject, ComposeService, Mount } from '../../../compose/project.ts';
import type { Stack } from '../../../compose/stack.ts';

const OUTPUT = '/opt/momus/output';
const STOP_PROGRAM = '/opt/momus/stop-faults';

const STOP_SCRIPT = `#!/bin/sh
case $1 in '' | *[!0-9.]*) echo 'usage: $ANTITHESIS_STOP_FAULTS SECONDS' >&2; exit 2 ;; esac
echo "{\\"${STOP_FAULTS}\\":{\\"seconds\\":\\"$1\\"}}" >>${LINES_FILE}
`;

/** Gives each service the files and variables that Antithesis provides to programs without an SDK. */
export function withTemplateSupport(project: ComposeProject): ComposeProject {
  const withSupport = (service: ComposeService): ComposeService => {
    const { place } = service;
    const mounts: Mount[] = [
      { type: 'tmpfs', target: OUTPUT, size: null, readOnly: false, mode: 0o1777, uid: 0, gid: 0, place },
      { type: 'bind', target: `${OUTPUT}/sdk.jsonl`, source: LINES_FILE, readOnly: true, place },
      { type: 'text', target: STOP_PROGRAM, text: STOP_SCRIPT, mode: 0o555, uid: 0, gid: 0, place },
    ];
    const variables = {
      ANTITHESIS_OUTPUT_DIR: OUTPUT,
      ANTITHESIS_STOP_FAULTS: STOP_PROGRAM,
      // Override the service's own value. Suites often redirect the SDK to a file for local runs, which would hide their assertions.
      [ANTITHESIS_LINES_TO]: LINES_FILE,
    };
    return {
      ...service,
      mounts: [...service.mounts, ...mounts],
      environment: { ...service.environment, ...variables },
    };
  };
  return { ...project, services: project.services.map(withSupport) };
}

/** Lists the test commands of all services. Throws a `UsageError` for commands in a service without its own host. */
export function testCommandsIn({ services }: Stack): TestCommand[] {
  return [...services].flatMap(([name, { container }]) => {
    const { root, mounts, service } = container;
    const commands = testCommandsOf(name, root, mounts);
    if (commands.length > 0 && service.host !== name)
      throw new UsageError(
        `${service.place}: test commands cannot run in ${name}, because it shares the network of ${service.host}`,
      );
    return commands;
  });
}
