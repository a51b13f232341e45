import { cpSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Semantics } from '../../../src/core/world/semantics.ts';
import { ROOT } from '../../source-files.ts';

const DECLARATION = 'function semanticsOf(spec) {';

/** A copy of the built package whose `semanticsOf` can be overridden. The change is in a file, so it reaches every thread, process and realm. */
export class FlippedBuild {
  readonly root: string;
  private readonly pack: string;
  private readonly code: string;

  /** Copies the package into the directory `root`. */
  constructor(root: string) {
    this.root = root;
    const filter = (path: string) => !/\.(map|d\.ts|cache)$/.test(path);
    for (const path of ['package.json', 'dist'])
      cpSync(join(ROOT, path), join(root, path), { recursive: true, filter });
    symlinkSync(join(ROOT, 'node_modules'), join(root, 'node_modules'));
    const packed = join(root, 'dist/src/packed');
    const packs = readdirSync(packed)
      .map((name) => join(packed, name))
      .filter((file) => readFileSync(file, 'utf8').includes(DECLARATION));
    if (packs.length !== 1) throw new Error(`expected one pack with "${DECLARATION}", found ${packs.length}`);
    this.pack = packs[0]!;
    this.code = readFileSync(this.pack, 'utf8');
  }

  /** Gives these fields the same values in every version, for all commands that start from now on. */
  override(fields: Partial<Semantics>): void {
    const wrapper = `${DECLARATION} return { ...original(spec), ...${JSON.stringify(fields)} }; }`;
    writeFileSync(
      this.pack,
      this.code.replace(DECLARATION, () => `${wrapper}\nfunction original(spec) {`),
    );
  }
}
