import { outside } from '../../../core/determinism/thread-state.ts';
import { asVariables } from '../../../core/secrets/env-files.ts';
import type { UsedVariables } from '../../../core/spec/test-spec.ts';
import { copiedAsPlain } from '../../node/bindings/threads/plain-proxies.ts';
import type { ModuleEnvironment } from '../../node/servers/control-node.ts';
import type { RunInputs } from '../../servers/run-inputs.ts';
import { trackEnvFilesOf } from './read-secrets.ts';
import { ShellVariables } from './shell-variables.ts';
import { TestEnvironment } from './test-environment.ts';

/** Shows the shell's variables to a user's module on the control node, by the rules for function tests. */
export function moduleEnvironment(inputs: RunInputs, recorded: UsedVariables | undefined): ModuleEnvironment {
  const module = inputs.entry!;
  const shell = new ShellVariables(process.env, recorded);
  const envFiles = trackEnvFilesOf(inputs);
  return {
    showTo({ realm }) {
      const environment = new TestEnvironment(shell, module, inputs.paths, { listsRecorded: true });
      realm.process.env = copiedAsPlain(environment.around(realm.process.env));
    },
    used: () => shell.toStore(outside(() => asVariables(envFiles(), module))),
  };
}
