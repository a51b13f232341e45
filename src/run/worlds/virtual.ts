import { wrapAsHostCode } from '../../core/determinism/thread-state.ts';
import { NOT_STORED } from '../../core/spec/secrets.ts';
import { requirePrograms } from '../../worlds/local/programs/missing.ts';
import { schedulingOf } from '../../worlds/traced/schedule/scheduling.ts';
import { requireTracingSupport } from '../../worlds/traced/support.ts';
import { serversOptions } from './simulator.ts';
import type { WorldMaker } from './world-factory.ts';

/** Real servers in virtual time. */
export const virtualServers: WorldMaker<'servers'> = async (deployment, setting) => {
  const options = serversOptions(deployment, setting);
  await requireTracingSupport();
  requirePrograms(deployment.requires);
  const { virtualWorld } = await import('../../worlds/traced/world.ts');
  const { resolved, onTraced } = setting;
  return virtualWorld({ ...options, scheduling: schedulingOf(resolved.spec), onTraced });
};

/** Programs that talk over stdin and stdout, in virtual time. */
export const virtualMessages: WorldMaker<'messages'> = async (deployment, setting) => {
  const { resolved, nodes, random, folder = null, onHappening, halt } = setting;
  const { script, variables = {} } = resolved.spec;
  await requireTracingSupport();
  const { virtualMessagesWorld } = await import('../../worlds/traced/messages-world.ts');
  return virtualMessagesWorld({
    deployment,
    variables: Object.fromEntries(
      Object.entries(variables).flatMap(([name, recorded]) => {
        const value = recorded === NOT_STORED ? process.env[name] : recorded;
        return typeof value === 'string' ? [[name, value]] : [];
      }),
    ),
    nodes,
    random,
    folder,
    halt,
    fileSystem: resolved.spec.fileSystem,
    steady: script?.steady,
    scheduling: schedulingOf(resolved.spec),
    onHappening: onHappening && wrapAsHostCode(onHappening),
  });
};
