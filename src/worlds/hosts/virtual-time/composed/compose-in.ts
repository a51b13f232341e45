import { basename, dirname } from 'node:path';
import { errorMessage } from '../../../../core/controller/settle.ts';
import { UsageError } from '../../../../core/errors/usage-error.ts';
import { TESTER } from '../../../../core/function-test/run/tester.ts';
import type { Backend } from '../../../../core/function-test/tools/backend.ts';
import type { ComposeOptions } from '../../../../core/function-test/tools/test-tools.ts';
import { envFilesUnder } from '../../../../core/secrets/env-files.ts';
import { isPasswordName } from '../../../../core/secrets/is-secret.ts';
import { NOT_STORED } from '../../../../core/spec/secrets.ts';
import type { UsedImages, UsedVariables } from '../../../../core/spec/test-spec.ts';
import { fromFolder } from '../../../../core/text/place.ts';
import { runnableTemplates, type SuiteContent } from '../../../../core/world/test-commands.ts';
import { ServiceFiles } from '../../../compose/host/service-files.ts';
import { testCommandsOf } from '../../../compose/host/suite-files.ts';
import type { ComposeProject } from '../../../compose/project.ts';
import { readCompose } from '../../../compose/read/read-compose.ts';
import { prepareStack, type Stack } from '../../../compose/stack.ts';
import { realPathOf } from '../../../node/files/host-folder.ts';
import { pathsOf } from '../../../node/files/program-paths.ts';
import { inputsOf } from '../../../servers/run-inputs.ts';
import { recordRead } from '../../shell/read-secrets.ts';
import { PROJECT_DIRECTORY } from '../../shell/shell-variables.ts';
import { type RunOfServices, startServices } from './start-services.ts';
import { suiteIn, withSuiteSupport } from './suite-support.ts';

export interface ComposeRequest {
  /** The images that the recorded run used, if this is a replay. */
  readonly images: UsedImages | undefined;
  /** The environment variables that the recorded run read, if this is a replay. */
  readonly variables: UsedVariables | undefined;
  readonly done: Parameters<Backend['compose']>[2];
}

/** A stack, with its Antithesis test suite if the test runs that. */
export interface ComposedStack extends Stack {
  readonly suite?: SuiteContent;
}

/**
 * Prepares the images of Compose files (absolute paths) in real time, then starts their services in virtual time and
 * calls `done`. Resolves with the stack, or with undefined after an error that is passed to `done`. Rejects with a
 * `UsageError` for invalid files and unavailable images.
 */
export async function composeIn(
  run: RunOfServices,
  files: readonly string[],
  options: ComposeOptions,
  { images, variables, done }: ComposeRequest,
): Promise<ComposedStack | undefined> {
  const { sim } = run;
  const fail = (error: unknown) => done(errorMessage(error), []);
  try {
    const stack = await stackOf(files, options, { images, variables }, sim);
    sim.wakeAt(sim.now, () => void startServices(run, stack).then((names) => done(null, names), fail));
    return stack;
  } catch (error) {
    // A usage error is not the services' fault, so it cancels the run instead of failing the test.
    if (error instanceof UsageError) throw error;
    sim.wakeAt(sim.now, () => fail(error));
    return undefined;
  }
}

async function stackOf(
  files: readonly string[],
  options: ComposeOptions,
  { images, variables = {} }: Pick<ComposeRequest, 'images' | 'variables'>,
  sim: RunOfServices['sim'],
): Promise<ComposedStack> {
  // The test's variables may contain paths in the project, such as the source of a bind mount, so translate them to real paths.
  const testVariables = Object.entries(options.env ?? {}).map(([name, value]) => [
    name,
    pathsOf(sim).real(String(value)),
  ]);
  const env = { ...process.env, ...valuesOf(variables), ...Object.fromEntries(testVariables) };
  const directory = dirname(files[0] ?? '');
  const isInProjectRoot = realPathOf(directory) === inputsOf(sim).paths.project;
  const defaultName = isInProjectRoot ? (variables[PROJECT_DIRECTORY] ?? basename(directory)) : undefined;
  const parsed = readCompose(files, { ...options, env, defaultName });
  // A build may copy an environment file into its image, where reads are not recorded.
  const contexts = new Set(parsed.services.flatMap(({ build }) => build?.context ?? []));
  for (const file of [...parsed.envFiles, ...[...contexts].flatMap(envFilesUnder)])
    inputsOf(sim).envFiles.add(realPathOf(file));
  const usedVariables = {
    ...parsed.variables,
    ...(defaultName !== undefined && { [PROJECT_DIRECTORY]: defaultName }),
  };
  const project = {
    ...parsed,
    // These notes enter the history, so they must not depend on the location of the files.
    notes: [
      ...parsed.notes.map((note) => fromFolder(note, parsed.folder)),
      ...ineffectiveSettingNotes(parsed),
    ],
    warnings: [...parsed.warnings, ...sizeWarnings(parsed)].map((warning) =>
      fromFolder(warning, parsed.folder),
    ),
    variables: Object.fromEntries(
      Object.entries(usedVariables)
        .filter(
          ([name, value]) =>
            !Object.hasOwn(options.env ?? {}, name) && (value !== null || !isPasswordName(name)),
        )
        .map(([name, value]) => [name, value && recordRead(name, value)]),
    ),
  };
  const clashing = project.services.find(({ name }) => name === TESTER);
  if (clashing !== undefined)
    throw new UsageError(
      `${clashing.place}: the name ${TESTER} is reserved for the test's own host; rename the service, or start only the other services: compose(file, { services: ['api'] })`,
    );
  const stack = await prepareStack(withSuiteSupport(project, Boolean(options.templates)), images);
  if (options.templates) return { ...stack, suite: suiteIn(stack) };
  const unusedCommands = [...stack.services].flatMap(([name, { container }]) =>
    testCommandsOf(name, new ServiceFiles(container)),
  );
  const hint = 'the services have Antithesis test templates; compose(file, { templates: true }) runs them';
  const hasTemplates = options.templates === undefined && runnableTemplates(unusedCommands).length > 0;
  return { ...stack, imageNotes: [...stack.imageNotes, ...(hasTemplates ? [hint] : [])] };
}

/** Returns notes about settings that have no effect in virtual time. */
function ineffectiveSettingNotes({ services }: ComposeProject): string[] {
  return services
    .filter(({ shmSize }) => shmSize !== null)
    .map(({ name }) => `shm_size of ${name} has no effect in virtual time: /dev/shm has no size limit`);
}

function sizeWarnings({ services }: ComposeProject): string[] {
  return services
    .flatMap(({ mounts }) => mounts)
    .filter((mount) => mount.type === 'tmpfs' && mount.size !== null)
    .map(
      ({ place, target }) => `${place}: the size of the tmpfs at ${target} is not enforced in virtual time`,
    );
}

function valuesOf(variables: UsedVariables): Readonly<Record<string, string | undefined>> {
  const stored = Object.entries(variables).filter(([, value]) => value !== NOT_STORED);
  return Object.fromEntries(stored.map(([name, value]) => [name, value ?? undefined]));
}
