// @module-tag slow
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { randomOf } from '../../../../src/core/world/random.ts';
import { analyse } from '../../../../src/worlds/traced/coverage/analyse.ts';
import { withElfTables } from '../../../../src/worlds/traced/disk/elf.ts';
import { debugFileOf } from '../../../../src/worlds/traced/symbols/debug-file.ts';
import { DWZ, GCC, LINUX } from '../../../suite/requirements.ts';
import { buildNative } from '../coverage/native-build.ts';

const BUILD = 'gcc -g -O2 log.c main.c -o server';
const BY_ID = 'usr/lib/debug/.build-id/01/23456789.debug';

function functionsOf(path: string, root?: string) {
  return analyse(path, debugFileOf(path, root))?.table.functions;
}

describe.runIf(LINUX.isMet() && GCC.isMet())('DWARF', () => {
  test.runIf(DWZ.isMet())("is found by build ID in an image, and with dwz's supplementary file", () => {
    const shared = 'usr/lib/debug/.dwz/shared.debug';
    const root = buildNative(`set -e; ${BUILD} -Wl,--build-id=0x0123456789
      mkdir -p usr/lib/debug/.dwz usr/lib/debug/.build-id/01
      cp server a; cp server b; dwz -m ${shared} -M /${shared} a b
      objcopy --only-keep-debug --compress-debug-sections a ${BY_ID}; strip a`);
    expect(debugFileOf(join(root, 'a'), root)).toBe(join(root, BY_ID));
    expect(functionsOf(join(root, 'a'), root)).toEqual(functionsOf(join(root, 'server')));
  });

  test.each(['--build-id', '--build-id=none'])('of another build is ignored, with %s', (flag) => {
    const directory = buildNative(`set -e; ${BUILD} -Wl,${flag}; cp server s.debug
      objcopy -S --add-gnu-debuglink=s.debug server; gcc -g log.c main.c -Wl,${flag} -o s.debug`);
    expect(debugFileOf(join(directory, 'server'))).toBeNull();
  });

  test("has paths from the root of the sources, with Debian's prefix map", () => {
    const directory = buildNative(`mkdir build src && mv *.c src && top=$PWD && cd build &&
      gcc -g -ffile-prefix-map=$top=. $top/src/log.c ../src/main.c -o server`);
    const files = functionsOf(join(directory, 'build/server'))!.map(({ file }) => file);
    expect(new Set(files)).toEqual(new Set(['src/log.c', 'src/main.c']));
  });

  test('describes a server that was built among its dependencies', () => {
    const directory = buildNative('mkdir vendor && mv *.c vendor && gcc -g vendor/*.c -o server');
    const functions = functionsOf(join(directory, 'server'))!;
    expect(functions.filter(({ lines, isLibrary }) => isLibrary || lines.length === 0)).toEqual([]);
  });

  test.each(['-gdwarf-4', '-gdwarf-5', '-flto', '-gz'])(
    'from %s throws only RangeError when damaged',
    (flag) => {
      const path = join(buildNative(`${BUILD} ${flag}`), 'server');
      const original = readFileSync(path);
      const sections = withElfTables(path, (elf) =>
        elf.sections.filter(({ name }) => /^\.debug_(?!loc|aranges)/.test(name)),
      )!;
      const random = randomOf(1);
      const errors = new Set<string>();
      for (let i = 0; i < 200; i++) {
        const bytes = Buffer.from(original);
        const { at, length } = sections[i % sections.length]!;
        const start = at + random.int(length);
        bytes.fill(random.pick([0, 0xff, random.int(256)]), start, start + random.pick([1, 1, 8]));
        writeFileSync(path, bytes);
        try {
          analyse(path, path);
        } catch (error) {
          errors.add(error instanceof RangeError ? 'RangeError' : `${(error as Error).stack}`);
        }
      }
      expect([...errors]).toEqual(['RangeError']);
    },
  );
});
