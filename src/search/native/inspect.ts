import type { Described } from '../../../histories/compared-operations.ts';
import { StartError } from '../../core/errors/start-error.ts';
import { nodesOf } from '../../core/spec/resolve.ts';
import { referenceVersionOf } from '../../core/world/server-parameters.ts';
import { referenceDeployment } from '../../worlds/servers/comparing-deployment.ts';
import { plainSetup } from './draw-native.ts';
import { shareOfLimits } from './limits.ts';
import { NativeRun } from './native-run.ts';
import { hasSharedListener } from './processes.ts';
import type { Setup, Subject } from './subject.ts';

/** Starts a subject's servers without drawn settings, to learn what native runs can do with them. Throws if they do not work. */
export async function inspect(subject: Subject): Promise<void> {
  const setup = plainSetup(subject);
  await withRun(subject, setup, async (run) => {
    const { cluster, deployment, test } = run;
    subject.sharesMachine = !hasSharedListener();
    subject.nodeSize = shareOfLimits() / setup.nodes;
    await describe(subject, run);
    if (Object.hasOwn(test.system.parameters, 'settings'))
      subject.settings = (await deployment.api!.settings?.(cluster.nodes[0]!, cluster.nodes)) ?? {};
    if (!subject.sharesMachine || setup.nodes > 1) return;
    // The files may name the server's address or its process.
    await run.perform({ f: 'verify', value: { after: 'copy' }, node: cluster.nodes[0]!.id });
    subject.startsFromCopy = !run.hasFailed;
  });
  const { options, deployment } = subject.deploy(subject.test);
  const comparesVersions =
    referenceVersionOf(options.parameters) !== undefined &&
    referenceDeployment(subject.test.system, options, deployment.api!) !== undefined;
  if (comparesVersions && subject.sharesMachine)
    await withRun(subject, { ...setup, hasReference: true }, (run) => describe(subject, run));
  subject.hasStarted = true;
}

async function describe(subject: Subject, run: NativeRun): Promise<void> {
  const described = await run.perform({ f: 'describe', value: null, node: nodesOf(run.test)[0]! });
  if (run.hasFailed) throw new StartError(`the first dump failed: ${run.events.at(-1)!.error}`);
  subject.commands = (described as Described).commands;
}

async function withRun(
  subject: Subject,
  setup: Setup,
  use: (run: NativeRun) => Promise<void>,
): Promise<void> {
  const run = new NativeRun(subject, setup);
  try {
    await run.start();
    await use(run);
  } finally {
    await run.end();
  }
}
