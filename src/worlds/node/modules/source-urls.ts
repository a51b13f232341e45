import { fileURLToPath, pathToFileURL } from 'node:url';
import type { ProgramPaths } from '../files/program-paths.ts';

/**
 * Modules are compiled under their fixed paths, but debuggers and coverage tools need the real files. For these tools, each module declares its
 * real URL in a `sourceURL` comment. V8 also prints that URL in stack traces, so `withoutSourceUrls` restores the fixed path there.
 */

/** Maps each declared URL to the fixed path or URL of its module. */
const namesByUrl = new Map<string, string>();

/** Matches the URL in a line of a stack trace. */
const FRAME_URL = /file:\/\/(?<=^ +at .*)\S+?(?=:\d+:\d+)/gm;

let areDeclared = false;

/** Sets whether modules that are compiled from now on declare their real URLs. */
export function declareSourceUrls(isInspected: boolean): void {
  const { NODE_V8_COVERAGE, VSCODE_INSPECTOR_OPTIONS } = process.env;
  const hasFlag = process.execArgv.some((flag) => flag.startsWith('--inspect'));
  areDeclared = isInspected || hasFlag || Boolean(NODE_V8_COVERAGE || VSCODE_INSPECTOR_OPTIONS);
}

/** Appends the `sourceURL` comment to a module's text if a tool needs it. `name` is the module's path or URL. */
export function withSourceUrl(paths: ProgramPaths, name: string, text: string): string {
  if (!areDeclared || /^\/\/[#@] sourceURL=/m.test(text)) return text;
  const moduleUrl = name.startsWith('file:') ? new URL(name) : undefined;
  const file = moduleUrl === undefined ? name : fileURLToPath(moduleUrl);
  const real = paths.real(file);
  if (real === file) return text;
  // V8 ignores a URL that contains a quote.
  const url = `${pathToFileURL(real).href}${moduleUrl?.search ?? ''}`.replaceAll("'", '%27');
  namesByUrl.set(url, name);
  return `${text}\n//# sourceURL=${url}`;
}

/** Returns a stack as it would be without `sourceURL` comments. Programs may format stacks as any value. */
export function withoutSourceUrls<Stack>(stack: Stack): Stack {
  if (namesByUrl.size === 0 || typeof stack !== 'string') return stack;
  return stack.replace(FRAME_URL, (url) => namesByUrl.get(url) ?? url) as Stack;
}
