import { readFileSync, statSync } from 'node:fs';
import { SourceMap } from 'node:module';
import { relative, sep } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { EXCERPT_RADIUS, type SourceLine } from '../../../../checkers/serial/report/trial-report.ts';
import { type Frame, framesOf } from '../../../core/errors/stack-frames.ts';

const MAX_FILE_SIZE = 64 * 2 ** 20;
const MAX_LINE_LENGTH = 200;

/** The frames of Python's packages. */
const PYTHON_PACKAGE = /\/(site|dist)-packages\//;

/** Translates stacks to the files that their authors edit, and reads the lines there. */
export class SourceFiles {
  private readonly texts = new Map<string, string | undefined>();
  private readonly lines = new Map<string, readonly string[] | undefined>();
  private readonly maps = new Map<string, { readonly map: SourceMap; readonly url: URL } | undefined>();

  /** The frames of a stack outside of Node.js and Momus, innermost first. */
  framesOf(stack: string): Frame[] {
    const frames = framesOf(stack, '').filter(({ of }) => of !== 'momus');
    // Code that was compiled in memory without a source map has positions that its file lacks.
    const isOutside = ({ file, line, column, of }: Frame) =>
      of === 'user' &&
      this.linesOf(file) !== undefined &&
      column > (this.linesOf(file)![line - 1]?.length ?? 0) + 1;
    return (frames.some(isOutside) ? [] : frames)
      .filter((frame, i) => i > 0 || !this.isFunctionEntry(frame))
      .map((frame) => this.original(frame))
      .map((frame) =>
        /\/node_modules\//.test(frame.file) || PYTHON_PACKAGE.test(frame.file)
          ? { ...frame, of: 'package' }
          : frame,
      );
  }

  lineOf({ file, line, of }: Frame): SourceLine {
    const lines = this.linesOf(file);
    const path = relative('.', file).replaceAll(sep, '/');
    const excerpt = lines
      ?.slice(Math.max(0, line - 1 - EXCERPT_RADIUS), line + EXCERPT_RADIUS)
      .map((text) => (text.length > MAX_LINE_LENGTH ? `${text.slice(0, MAX_LINE_LENGTH)}…` : text));
    return {
      file: lines === undefined || path.startsWith('../../') ? file : path,
      line,
      ...(of === 'package' && { isInLibrary: true }),
      ...(lines !== undefined && line <= lines.length && { excerpt }),
    };
  }

  /** The text of a frame's line, with the lines that obviously continue it. */
  statementAt({ file, line }: Frame): string {
    const lines = this.linesOf(file)?.slice(line - 1, line + EXCERPT_RADIUS) ?? [];
    const end = lines.findIndex((text) => !/([([{`]|^\s*\w+: .*,)\s*$/.test(text));
    return lines
      .slice(0, end < 0 ? undefined : end + 1)
      .join(' ')
      .slice(0, 3 * MAX_LINE_LENGTH);
  }

  /** A query builder that an async function returns runs later, and V8 then reports that function's parameter list. */
  private isFunctionEntry({ file, line, column }: Frame): boolean {
    const text = this.linesOf(file)?.[line - 1]?.slice(column - 1, column + MAX_LINE_LENGTH) ?? '';
    return /^(async\s*)?\(([^()]*\)(:[^=]*|\s*)(=>\s*)?\{)?\s*$/.test(text);
  }

  private linesOf(file: string): readonly string[] | undefined {
    if (!this.lines.has(file)) this.lines.set(file, this.textOf(file)?.split(/\r?\n/));
    return this.lines.get(file);
  }

  /** Keeps the compiled position if the original file is not there, as in most published packages. */
  private original(frame: Frame): Frame {
    if (!this.maps.has(frame.file)) this.maps.set(frame.file, this.readMap(frame.file));
    const { map, url } = this.maps.get(frame.file) ?? {};
    const entry = map?.findEntry(frame.line - 1, frame.column - 1);
    // The nearest mapping may be that of an earlier line, if the compiler has generated this one.
    if (entry === undefined || !('originalSource' in entry) || entry.generatedLine !== frame.line - 1)
      return frame;
    const root = map!.payload.sourceRoot?.replace(/([^/])$/, '$1/') ?? '';
    const source = `${root}${entry.originalSource}`.replace(/^webpack:\/\/[^/]*\//, `${pathToFileURL('.')}/`);
    const file = pathOf(source, url!);
    if (file === undefined || (this.textOf(file) === undefined && !file.includes('/node_modules/')))
      return frame;
    if (this.textOf(file) === undefined && frame.of === 'package') return frame;
    return { ...frame, file, line: entry.originalLine + 1, column: entry.originalColumn + 1 };
  }

  private readMap(file: string): { map: SourceMap; url: URL } | undefined {
    const [, reference] =
      /^\/\/[#@] sourceMappingURL=(\S+)\s*(?![\s\S])/m.exec(this.textOf(file) ?? '') ?? [];
    if (reference === undefined) return undefined;
    const url = pathToFileURL(file);
    const [, inline] = /^data:[^,]*;base64,(.*)/.exec(reference) ?? [];
    try {
      if (inline !== undefined)
        return { map: new SourceMap(JSON.parse(Buffer.from(inline, 'base64').toString())), url };
      const path = pathOf(reference, url)!;
      return { map: new SourceMap(JSON.parse(this.textOf(path)!)), url: pathToFileURL(path) };
    } catch {
      // The map is missing or invalid, so the compiled lines are the best there are.
      return undefined;
    }
  }

  private textOf(file: string): string | undefined {
    if (!this.texts.has(file)) this.texts.set(file, readSource(file));
    return this.texts.get(file);
  }
}

function pathOf(reference: string, base: URL): string | undefined {
  try {
    return fileURLToPath(new URL(reference, base));
  } catch {
    return undefined;
  }
}

function readSource(file: string): string | undefined {
  try {
    const stats = statSync(file);
    return stats.isFile() && stats.size <= MAX_FILE_SIZE
      ? readFileSync(file, 'utf8').replace(/^\ufeff/, '')
      : undefined;
  } catch {
    // The file may exist only in a container or on a simulated disk.
    return undefined;
  }
}
