import { readFileSync, statSync } from 'node:fs';
import { posix, resolve } from 'node:path';

/** A frame of JavaScript, Java or .NET: `at name (file:1:2)`, `at a.B.c(B.java:1)`. */
const NAMED_FRAME = /^\s*at (?:async )?([^\s(]+(?: [^\s(]+)?) ?\((.*)\)/;
/** Node.js gives all anonymous callbacks of timers the same name. */
const ANONYMOUS_FRAME = /^\s*at (?:async |\w+\._on(?:Timeout|Immediate) \()?([^\s(]+:\d+:\d+)\)?$/;
const GO_FRAME = /^([\w./%-]+\.(?:\(\*?[\w[\].]+\)\.)?[\w.[\]]+)\(.*\)$/;
const PYTHON_FRAME = /^\s*File "(.+)", line \d+, in (\S+)/;

/** Functions of a runtime or a logger, which are at the top of many unrelated crashes. */
const RUNTIME_FRAME =
  /^(runtime[./]|log\.|go\.uber\.org\/zap|java\.|jdk\.|sun\.|System\.)|[lL]ogger\)?\.|capnslog/;

/** Returns the text of the line at a location such as `shop.test.mjs:12:5`, or '' if it cannot be read. */
export type SourceReader = (at: string | undefined) => string;

/**
 * Names the innermost function of a stack trace in JavaScript, Java, .NET, Go or Python, without line numbers. An anonymous
 * JavaScript function is named by the text of its line.
 */
export function topFrame(stack: readonly string[], sourceLine: SourceReader): string | undefined {
  const [, pythonFile, pythonName] = stack.map((line) => PYTHON_FRAME.exec(line)).findLast(Boolean) ?? [];
  if (pythonFile !== undefined) return `${pythonName} (${fileOf(pythonFile)})`;
  for (const line of stack) {
    if (/\bnode:/.test(line)) continue;
    const [, at] = ANONYMOUS_FRAME.exec(line) ?? [];
    if (at !== undefined) return [fileOf(at), sourceLine(at)].filter(Boolean).join(': ');
    const [, name, location] = NAMED_FRAME.exec(line) ?? GO_FRAME.exec(line) ?? [];
    if (name === undefined || RUNTIME_FRAME.test(name)) continue;
    return location !== undefined && /:\d+$/.test(location) ? `${name} (${fileOf(location)})` : name;
  }
  return undefined;
}

/** Reads source lines. Locations have only base names, so it looks in `directory`, and then among the `files` that the run has read. */
export function sourceReader(directory: string, files: readonly string[] = []): SourceReader {
  return (at) => {
    const [, name, line] = /^(\S+):(\d+):\d+$/.exec(at ?? '') ?? [];
    if (name === undefined) return '';
    for (const file of [resolve(directory, name), ...files.filter((path) => path.endsWith(`/${name}`))]) {
      try {
        // A stored run can name any path, such as a device.
        if (!statSync(file).isFile()) continue;
        return (readFileSync(file, 'utf8').split('\n')[Number(line) - 1] ?? '').trim();
      } catch {
        // The next candidate may exist.
      }
    }
    return '';
  };
}

function fileOf(location: string): string {
  return posix.basename(location).replace(/(:\d+)+$/, '');
}
