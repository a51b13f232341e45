import { framesOf } from '../../../core/errors/stack-frames.ts';
import type { Owner } from '../bindings/owner.ts';
import { ModuleFiles } from '../modules/module-files.ts';
import { internals } from '../realm/internals.ts';
import type { Realm } from '../realm/realm.ts';
import { EVAL } from './node-command.ts';

/** How an error that was not thrown directly became fatal, in the terms of Node's documentation. */
export type Unhandled = 'unhandled rejection' | `unhandled 'error' event${string}`;

/** An error that ends a process: the text that Node prints, and how it became fatal. */
export interface FatalError {
  readonly text: string;
  readonly how?: Unhandled | undefined;
}

/** The line of Node's library that throws an `error` event that has no listener. */
const THROWS_EVENT = "throw er; // Unhandled 'error' event";
/** Matches the position at the end of a stack line of a `node -e` program. */
const EVAL_POSITION = /\[eval\]:(\d+):(\d+)\)?$/;
const EMITTED = /^Emitted 'error' event( on .* instance)? at:$/m;

/**
 * Formats an uncaught error as Node prints it, using Node's library. The text has the source line, message, stack, emit
 * site, causes and other fields. As in Node, this also modifies the error's own stack.
 */
export function describeFatal(owner: Owner, error: unknown, isRejection: boolean): FatalError {
  const realm = owner.realm as Realm;
  const how = isRejection ? 'unhandled rejection' : undefined;
  if (Object(error) !== error) return { text: textOf(realm, error), how };
  const { beforeInspector, afterInspector } =
    realm.requireBuiltin('internal/errors').fatalExceptionStackEnhancers;
  const stack = tryOrUndefined(() => String(beforeInspector(error))) ?? '';
  const emitted = EMITTED.exec(stack);
  const text = tryOrUndefined(() => String(afterInspector(error))) ?? stack;
  let excerpt = arrowMessage(error);
  if (excerpt === undefined)
    excerpt = emitted === null ? sourceLine(owner, error, stack) : unhandledEventExcerpt();
  return {
    text: excerpt == null ? text : `${excerpt}\n${text}`,
    how: emitted === null ? how : `unhandled 'error' event${emitted[1] ?? ''}`,
  };
}

/** Calls `act`, which reads fields of the program's objects. Returns undefined if a getter throws. */
function tryOrUndefined<T>(act: () => T): T | undefined {
  try {
    return act();
  } catch {
    return undefined;
  }
}

function textOf({ requireBuiltin }: Realm, value: unknown): string {
  const { inspect } = requireBuiltin('internal/util/inspect');
  return (
    tryOrUndefined(() => (typeof value === 'string' ? value : inspect(value))) ??
    'a value that cannot be shown'
  );
}

/**
 * Returns the source excerpt that C++ attaches to an error such as a syntax error (the "arrow message"). Undefined if
 * there is none; null if the stack already starts with it.
 */
function arrowMessage(error: unknown): string | null | undefined {
  const { arrow_message_private_symbol: ARROW_MESSAGE, decorated_private_symbol: IS_IN_STACK } =
    internals().binding('util').privateSymbols;
  const { [ARROW_MESSAGE]: excerpt, [IS_IN_STACK]: isInStack } = error as Record<symbol, unknown>;
  if (isInStack === true) return null;
  return excerpt === undefined ? undefined : String(excerpt);
}

/** Returns the source excerpt that Node prints for an unhandled `error` event. */
function unhandledEventExcerpt(): string | undefined {
  const lines = internals().sources.events!.split('\n');
  const i = lines.findIndex((line) => line.includes(THROWS_EVENT));
  return i < 0 ? undefined : withCaret(`node:events:${i + 1}`, lines[i]!, lines[i]!.indexOf(THROWS_EVENT));
}

/** Returns the program's source line that created the error, or undefined if it came from Node's library. */
function sourceLine({ kernel, program }: Owner, error: unknown, stack: string): string | undefined {
  const message = tryOrUndefined(() => String((error as Error).message)) ?? '';
  const [topFrame = ''] = /^ +at .*/m.exec(stack.slice(message.length)) ?? [];
  const [, row, column] = EVAL_POSITION.exec(topFrame) ?? [];
  const [frame] =
    row === undefined ? framesOf(topFrame, '') : [{ file: EVAL, line: Number(row), column: Number(column) }];
  if (frame === undefined) return undefined;
  const { file, line } = frame;
  const source = file === EVAL ? program.text?.code : new ModuleFiles(kernel.files).read(file);
  const text = source?.split('\n')[line - 1];
  if (text === undefined) return undefined;
  return withCaret(`${file}:${line}`, text, text.slice(0, frame.column - 1).replace(/throw\s+$/, '').length);
}

/** Formats a source line with a caret under the character at index `at`. */
function withCaret(location: string, line: string, at: number): string {
  return `${location}\n${line}\n${line.slice(0, at).replace(/[^\t]/g, ' ')}^\n`;
}

/** Whether the program handles uncaught exceptions itself, instead of letting them end the process. */
export function handlesUncaught({ process }: Realm): boolean {
  return process.listenerCount('uncaughtException') > 0 || process.hasUncaughtExceptionCaptureCallback();
}
