// The environment variables of a user's modules. Momus loads a module in several threads and processes, which must all see the values
// in the spec. The variables are therefore found in the source, before a run.

import { readFileSync } from 'node:fs';
import { basename } from 'node:path';
import { isSecret } from '../../core/secrets/is-secret.ts';
import { NOT_STORED } from '../../core/spec/secrets.ts';
import type { UsedVariables } from '../../core/spec/test-spec.ts';
import type { Deployed } from '../../core/world/deploy.ts';
import type { MessageDeployment } from '../../core/world/message-deployment.ts';
import type { ProcessDeployment } from '../../core/world/process-deployment.ts';
import { sampleProcesses } from '../../core/world/sample-processes.ts';
import { Mentions } from '../../worlds/hosts/shell/mentions.ts';
import { MACHINE_VARIABLES } from '../../worlds/hosts/shell/real-environment.ts';
import { stampOf } from './follow-imports.ts';
import { invalidateModules } from './import-user-module.ts';
import { filesNamedBy, isJavaScript, scriptIn, withNamedFiles } from './source-files.ts';
import { type ModulePaths, modulesOf } from './user-module.ts';

const READ = /\benv(?:\??\.|\[['"`])([A-Z]\w*)|\bprocess\.env\??\.([a-z_]\w*)\b(?!\()/g;
const DESTRUCTURING = /\{([^{}]{1,999})\} ?= ?(?:process\.)?env\b/g;
const PASSES_ALL = /(?:\.\.\.|env: ?|assign\([^()]{0,99})(?:process\.)?env\b(?![.[?])/;

/** The variables that configure the runtime of a language. */
const RUNTIME_VARIABLES =
  /^((PYTHON|RUBY|PERL5|JAVA_|JDK_|GEM_|BUNDLE_|DOTNET_|ERL_)\w+|CLASSPATH|NODE_PATH|VIRTUAL_ENV|LD_LIBRARY_PATH)$/;

/** The reads of variables in the source of some modules. */
interface Reads {
  readonly stamps: readonly (readonly [file: string, stamp: string])[];
  /** The variables that they evidently read. These are recorded even if they are unset. */
  readonly names: readonly string[];
  /** Whether they pass the whole environment on, as in `env: { ...process.env }`. */
  readonly passesAll: boolean;
  mentions(name: string): boolean;
}

type Modules = ModulePaths & { readonly variables?: UsedVariables | undefined };

const cache = new Map<string, Reads>();
const mentionedIn = new Map<string, readonly string[]>();

/** The shell's values of the variables that `applyVariables` has replaced in this thread. */
const replaced = new Map<string, string | undefined>();

/** Implements `Registry.variablesOf`. */
export function variablesOf(
  input: Modules,
  deployed?: Deployed,
  nodes: readonly string[] = [],
): UsedVariables {
  const { names, passesAll, mentions } = readsOf(input);
  const isForPrograms =
    passesAll && deployed !== undefined && deployed.kind !== 'programs'
      ? mentionsOfPrograms(deployed.deployment as ProcessDeployment, nodes)
      : () => false;
  const shellNames = mentions === NEVER ? [] : Object.keys(process.env);
  const ofNodes = deployed?.kind === 'messages' ? readByNodes(deployed.deployment, nodes) : [];
  const read = [...names, ...ofNodes, ...shellNames.filter((name) => mentions(name) || isForPrograms(name))];
  const current = read
    .filter((name) => !MACHINE_VARIABLES.test(name))
    .sort()
    .map((name) => {
      const value = process.env[name];
      return [name, value === undefined ? null : isSecret(name, value) ? NOT_STORED : value];
    });
  return { ...Object.fromEntries(current), ...input.variables };
}

/** Gives this thread the recorded values of the variables that a spec's modules read. If a value changes, the modules are loaded again. */
export function applyVariables(spec: Modules): void {
  const { passesAll, mentions } = readsOf(spec);
  const wanted = new Map(replaced);
  for (const [name, value] of Object.entries(spec.variables ?? {})) {
    const isRead = mentions(name) || (passesAll && !/^(LD_|BASH_|\W)/.test(name));
    if (isRead && value !== NOT_STORED && !MACHINE_VARIABLES.test(name)) wanted.set(name, value ?? undefined);
  }
  for (const [name, value] of wanted) {
    if (process.env[name] === value) continue;
    if (!replaced.has(name)) replaced.set(name, process.env[name]);
    else if (replaced.get(name) === value) replaced.delete(name);
    if (value === undefined) delete process.env[name];
    else process.env[name] = value;
    invalidateModules();
  }
}

const NEVER = (): boolean => false;

function readsOf(spec: ModulePaths): Reads {
  const modules = modulesOf(spec);
  const key = modules.join('\n');
  const cached = cache.get(key);
  if (cached?.stamps.every(([file, stamp]) => stampOf(file) === stamp)) return cached;
  const files = withNamedFiles(modules).filter(
    (file) => modules.includes(file) || (isJavaScript(file) && !/[\\/]node_modules[\\/]/.test(file)),
  );
  const text = files.map(scriptIn).join('\n');
  const mentions = new Mentions();
  const reads: Reads = {
    stamps: [...modules, ...files].map((file) => [file, stampOf(file)]),
    names: [
      ...[...text.matchAll(READ)].map(([, upper, lower]) => upper ?? lower!),
      ...[...text.matchAll(DESTRUCTURING)].flatMap(([, list]) =>
        list!.split(',').flatMap((item) => /^[A-Za-z_]\w*/.exec(item.trim()) ?? []),
      ),
    ],
    passesAll: PASSES_ALL.test(text),
    mentions: /\benv\b/.test(text) ? (name) => files.some((file) => mentions.has(file, name)) : NEVER,
  };
  cache.set(key, reads);
  return reads;
}

/** The variables of the shell that the programs of a `MessageDeployment` or their runtimes may read. */
function readByNodes(deployment: MessageDeployment, nodes: readonly string[]): string[] {
  const named = nodes.flatMap((node) => sampleProcesses(deployment, node, nodes)).flatMap(filesNamedBy);
  const names = Object.keys(process.env).filter((name) => /^[A-Za-z]\w/.test(name));
  const mentioned = withNamedFiles(named).flatMap((file) => {
    const key = JSON.stringify([file, stampOf(file), names]);
    if (!mentionedIn.has(key)) mentionedIn.set(key, namesIn(file, names));
    return mentionedIn.get(key)!;
  });
  return [...mentioned, ...names.filter((name) => RUNTIME_VARIABLES.test(name))];
}

/** A compiled program may store its strings without separators, so a part of a word counts there. */
function namesIn(file: string, names: readonly string[]): string[] {
  const mentions = new Mentions();
  if (scriptIn(file) !== '') return names.filter((name) => mentions.has(file, name));
  try {
    const bytes = readFileSync(file);
    return names.filter((name) => bytes.includes(name));
  } catch {
    return [];
  }
}

/** Tests whether the nodes' scripts mention a variable, or whether it begins with a program's name, as `ETCD_LOG_LEVEL` does. */
function mentionsOfPrograms(
  deployment: ProcessDeployment,
  nodes: readonly string[],
): (name: string) => boolean {
  const processes = nodes.flatMap((node) => sampleProcesses(deployment, node, nodes));
  // The variables of these processes are the whole shell.
  const named = processes.flatMap((process) => filesNamedBy({ ...process, env: {} }));
  const scripts = withNamedFiles(named).filter((file) => scriptIn(file) !== '');
  const prefixes = processes.map(
    ({ command }) => `${/^[a-z]*/i.exec(basename(command[0]))![0].toUpperCase()}_`,
  );
  const mentions = new Mentions();
  return (name) =>
    prefixes.some((prefix) => prefix !== '_' && name.startsWith(prefix)) ||
    scripts.some((file) => mentions.has(file, name));
}
