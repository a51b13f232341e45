import type { Modules } from '../modules/modules.ts';
import type { Realm } from '../realm/realm.ts';
import { beforeMain, NO_FLAGS, type ProgramText } from './node-command.ts';
import type { ProgramToRun } from './program.ts';

/**
 * Runs a program, and calls `onLoaded` when its main code has finished. A worker thread is only prepared here, because
 * it receives its file through its port. Call this inside `Process.enter`.
 */
export function runProgram(
  realm: Realm,
  modules: Modules,
  { file, text, thread, flags = NO_FLAGS }: ProgramToRun,
  onLoaded: () => void,
): void {
  beforeMain(realm, flags, thread !== undefined);
  if (thread !== undefined) return;
  if (text === undefined) modules.runMain(file, onLoaded);
  else modules.follow(() => runText(realm, text), onLoaded);
}

/** Runs inline source, as `node -e` and `node -p` do. */
function runText({ global, requireBuiltin }: Realm, { code, prints }: ProgramText): void {
  const { getOptionValue } = requireBuiltin('internal/options');
  const { evalScript, evalModuleEntryPoint, evalModule } = requireBuiltin('internal/process/execution');
  requireBuiltin('internal/modules/helpers').addBuiltinLibsToObject(global, '<eval>');
  if (getOptionValue('--input-type') === 'module') (evalModuleEntryPoint ?? evalModule)(code, prints);
  else evalScript('[eval]', code, false, prints, false);
}
