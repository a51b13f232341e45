import { readFileSync } from 'node:fs';
import { CATALOG, kindOfCommand, TEMPLATES, type TestCommand } from '../../../core/world/test-commands.ts';
import type { ServiceFiles } from './service-files.ts';

/** Lists the Antithesis test commands of a service. */
export function testCommandsOf(host: string, files: ServiceFiles): TestCommand[] {
  return files.namesIn(TEMPLATES).flatMap((template) =>
    files.namesIn(`${TEMPLATES}/${template}`).flatMap((name) => {
      const kind = kindOfCommand(name);
      const isFile = files.statsOf(`${TEMPLATES}/${template}/${name}`)?.isFile();
      return kind !== undefined && isFile ? [{ host, template, name, kind }] : [];
    }),
  );
}

/** Lists the Python files in a service's catalog directory that may contain assertions. Like the SDK, it skips hidden and dunder directories. */
export function pythonSourcesOf(files: ServiceFiles): string[] {
  const visited = new Set<string>();
  const sourcesIn = (link: string): string[] => {
    const path = files.resolve(link);
    if (visited.has(path)) return [];
    visited.add(path);
    if (!files.statsOf(path)?.isFile())
      return files
        .namesIn(path)
        .flatMap((name) => (/^(\.|__.*__$)/.test(name) ? [] : sourcesIn(`${path}/${name}`)));
    const importsSdk = () =>
      /^[ \t]*(from|import) .*antithesis/m.test(readFileSync(files.realPath(path)!, 'utf8'));
    return path.endsWith('.py') && importsSdk() ? [path] : [];
  };
  return sourcesIn(CATALOG);
}
