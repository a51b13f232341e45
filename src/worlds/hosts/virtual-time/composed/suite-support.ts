import { UsageError } from '../../../../core/errors/usage-error.ts';
import {
  ANTITHESIS_LINES_TO,
  ANTITHESIS_OUTPUT_DIR,
  ANTITHESIS_OUTPUT_FILES,
  LINES_FILE,
} from '../../../../core/world/program-lines.ts';
import { STOP_FAULTS, type SuiteContent } from '../../../../core/world/test-commands.ts';
import { ServiceFiles } from '../../../compose/host/service-files.ts';
import { pythonSourcesOf, testCommandsOf } from '../../../compose/host/suite-files.ts';
import type { ComposeProject, ComposeService, Mount } from '../../../compose/project.ts';
import type { Stack } from '../../../compose/stack.ts';

const STOP_PROGRAM = '/opt/momus/stop-faults';

const STOP_SCRIPT = `#!/bin/sh
case $1 in '' | *[!0-9.]*) echo 'usage: $ANTITHESIS_STOP_FAULTS SECONDS' >&2; exit 2 ;; esac
echo "{\\"${STOP_FAULTS}\\":{\\"seconds\\":\\"$1\\"}}" >>${LINES_FILE}
`;

/**
 * Gives each service the files and variables that Antithesis provides. Assertions count in every test, but only a test that runs a
 * suite can stop its faults.
 */
export function withSuiteSupport(project: ComposeProject, runsSuite: boolean): ComposeProject {
  const withSupport = (service: ComposeService): ComposeService => {
    const { place } = service;
    const mounts: Mount[] = [
      {
        type: 'tmpfs',
        target: ANTITHESIS_OUTPUT_DIR,
        size: null,
        readOnly: false,
        mode: 0o1777,
        uid: 0,
        gid: 0,
        place,
      },
      ...ANTITHESIS_OUTPUT_FILES.map(
        (target): Mount => ({ type: 'bind', target, source: LINES_FILE, readOnly: true, place }),
      ),
    ];
    if (runsSuite)
      mounts.push({
        type: 'text',
        target: STOP_PROGRAM,
        text: STOP_SCRIPT,
        mode: 0o555,
        uid: 0,
        gid: 0,
        place,
      });
    const variables = {
      ANTITHESIS_OUTPUT_DIR,
      ...(runsSuite && { ANTITHESIS_STOP_FAULTS: STOP_PROGRAM }),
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

/** Finds the suite in all services. Throws a `UsageError` for commands in a service without its own host. */
export function suiteIn({ services }: Stack): SuiteContent {
  const all = [...services.values()].map(({ container }) => ({
    ...container.service,
    files: new ServiceFiles(container),
  }));
  const commands = all.flatMap(({ name, host, place, files }) => {
    const own = testCommandsOf(name, files);
    if (own.length > 0 && host !== name)
      throw new UsageError(
        `${place}: test commands cannot run in ${name}, because it shares the network of ${host}`,
      );
    return own;
  });
  const catalogs = all
    .filter(({ name, host, replicaOf }) => name === host && replicaOf === undefined)
    .map(({ host, files }) => ({ host, files: pythonSourcesOf(files) }));
  return { commands, catalogs: catalogs.filter(({ files }) => files.length > 0) };
}
