import { gzipSync } from 'node:zlib';
import { printable } from '../../../histories/text/printable.ts';
import type { Sources } from '../../core/code-coverage/sources.ts';
import type { PageFile } from '../browser/format/coverage.ts';
import { type CodeFile, missedLinesOf } from './code.ts';
import { pathOf, sourceOf } from './source-files.ts';

/** A page embeds this many characters of source, the server's own first. They compress to about a quarter. */
const MAX_SOURCE = 16 << 20;

/** Packs files and their sources for the coverage page, as gzipped JSON in Base64. */
export function packFiles(files: readonly CodeFile[], sources: Sources): string {
  let room = MAX_SOURCE;
  const packed = files
    .toSorted((a, b) => Number(a.isLibrary) - Number(b.isLibrary))
    .map((file): PageFile => {
      const source = room > 0 ? sourceOf(file, sources) : undefined;
      room -= source?.reduce((sum, { length }) => sum + length, 0) ?? 0;
      const linesThat = (haveRun: boolean) => [
        ...file.lines.keys().filter((line) => file.lines.get(line) === haveRun),
      ];
      return {
        path: printable(pathOf(file.path, sources)),
        package: printable(file.package),
        isLibrary: file.isLibrary,
        hit: linesThat(true),
        missed: linesThat(false),
        functions: file.functions.map((one) => ({
          name: printable(one.name),
          line: one.line,
          size: one.lines.length || 1,
          covered: one.lines.length > 0 ? one.lines.length - missedLinesOf(one).length : Number(one.hasRun),
          hasRun: one.hasRun,
          run: one.run && printable(one.run),
        })),
        source: source?.map((line) => line.split('\t').map(printable).join('\t')),
      };
    });
  return gzipSync(JSON.stringify(packed)).toString('base64');
}
