import { basename, dirname } from 'node:path';
import { errorMessage } from '../../../../core/controller/settle.ts';
import { UsageError } from '../../../../core/errors/usage-error.ts';
import { TESTER } from '../../../../core/function-test/run/tester.ts';
import type { Backend } from '../../../../core/function-test/tools/backend.ts';
import type { ComposeOptions } from '../../../../core/function-test/tools/test-tools.ts';
import { isSecret, NOT_STORED } from '../../../../core/spec/secrets.ts';
import type { UsedImages, UsedVariables } from '../../../../core/spec/test-spec.ts';
import { fromFolder } from '../../../../core/text/place.ts';
import { runnableTemplates, type TestCommand } from '../../../../core/world/test-commands.ts';
import { testCommandsOf } from '../../../compose/host/test-commands.ts';
import type { ComposeProject } from '../../../compose/project.ts';
import { readCompose } from '../../../compose/read/read-compose.ts';
import { prepareStack, type Stack } from '../../../compose/stack.ts';
import { realPathOf } from '../../../node/files/host-folder.ts';
import { pathsOf } from '../../../node/files/program-paths.ts';
import { inputsOf } from '../../../servers/run-inputs.ts';
import { PROJECT_DIRECTORY } from '../../shell/shell-variables.ts';
import { type RunOfServices, startServices } from './start-services.ts';
import { testCommandsIn, withTemplateSupport } from './template-support.ts';

export interface ComposeRequest {
  /** Images that an earlier run used. */
  readonly images: UsedImages | undefined;
  /** Variables that an earlier run read from its environment. */
  readonly variables: UsedVariables | undefined;
  readonly done: Parameters<Backend['compose']>[2];
}

/** A stack, with its test commands if the test runs templates. */
export interface ComposedStack extends Stack {
  readonly commands: readonly TestCommand[];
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
  // The test's variables may name files of the project, such as the source of a bind mount.
  const given = Object.entries(options.env ?? {}).map(([name, value]) => [
    name,
    pathsOf(sim).real(String(value)),
  ]);
  const env = { ...process.env, ...valuesOf(variables), ...Object.fromEntries(given) };
  const directory = dirname(files[0] ?? '');
  const isInRoot = !sim.semantics.showsHost && realPathOf(directory) === inputsOf(sim).paths.project;
  const defaultName = isInRoot ? (variables[PROJECT_DIRECTORY] ?? basename(directory)) : undefined;
  const read = readCompose(files, { ...options, env, defaultName }, sim.semantics);
  const used = { ...read.variables, ...(defaultName !== undefined && { [PROJECT_DIRECTORY]: defaultName }) };
  const project = {
    ...read,
    // These notes enter the history, so they must not depend on the location of the files.
    notes: [...read.notes.map((note) => fromFolder(note, read.folder)), ...idleNotes(read)],
    warnings: [...read.warnings, ...sizeWarnings(read)].map((warning) => fromFolder(warning, read.folder)),
    variables: Object.fromEntries(
      Object.entries(used).filter(
        ([name, value]) => !Object.hasOwn(options.env ?? {}, name) && !isSecret(name, value ?? ''),
      ),
    ),
  };
  const clashing = project.services.find(({ name }) => name === TESTER);
  if (clashing !== undefined)
    throw new UsageError(
      `${clashing.place}: the test's own host is called ${TESTER}, too; rename the service, or start others alone: compose(file, { services: ['api'] })`,
    );
  const stack = await prepareStack(options.templates ? withTemplateSupport(project) : project, images);
  if (options.templates) return { ...stack, commands: testCommandsIn(stack) };
  const unused = [...stack.services].flatMap(([name, { container }]) =>
    testCommandsOf(name, container.root, container.mounts),
  );
  const hint = 'the services have Antithesis test templates; compose(file, { templates: true }) runs them';
  const hasTemplates = options.templates === undefined && runnableTemplates(unused).length > 0;
  return { ...stack, commands: [], imageNotes: [...stack.imageNotes, ...(hasTemplates ? [hint] : [])] };
}

/** Returns notes about settings that have no effect in virtual time. */
function idleNotes({ services }: ComposeProject): string[] {
  return services
    .filter(({ shmSize }) => shmSize !== null)
    .map(({ name }) => `shm_size of ${name} has no effect in virtual time: there is always room in /dev/shm`);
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
