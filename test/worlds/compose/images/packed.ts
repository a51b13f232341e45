import { createHash } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ImageConfig, PackedImage } from '../../../../src/worlds/compose/images/layers/unpack.ts';
import { ARCHITECTURE } from '../../../../src/worlds/compose/images/manifest.ts';

/** A file of a layer: its text, a link, or a folder. */
export interface File {
  readonly name: string;
  readonly type?: 'file' | 'link' | 'symlink' | 'device' | 'folder';
  readonly text?: string;
  readonly target?: string;
  readonly mode?: number;
  readonly uid?: number;
  readonly gid?: number;
}

const FLAGS = { file: '0', link: '1', symlink: '2', device: '3', folder: '5' } as const;

/** A tar archive with these files, whatever their names are. */
export function layerOf(...files: readonly File[]): Buffer {
  const parts = files.flatMap(({ name, type = 'file', text = '', target = '', ...rest }) => {
    const { mode = type === 'folder' ? 0o755 : 0o644, uid = 0, gid = 0 } = rest;
    const header = Buffer.alloc(512);
    const octal = (value: number, length: number) => `${value.toString(8).padStart(length - 1, '0')}\0`;
    header.write(name);
    header.write(octal(mode, 8) + octal(uid, 8) + octal(gid, 8), 100);
    header.write(octal(text.length, 12) + octal(1_000_000_000, 12), 124);
    header.write(`        ${FLAGS[type]}${target}`, 148);
    header.write('ustar\x0000', 257);
    const sum = header.reduce((total, byte) => total + byte, 0);
    header.write(`${sum.toString(8).padStart(6, '0')}\0 `, 148);
    return [header, Buffer.from(text), Buffer.alloc(-text.length & 511)];
  });
  return Buffer.concat([...parts, Buffer.alloc(1024)]);
}

export function sha256(bytes: Uint8Array): string {
  return `sha256:${createHash('sha256').update(bytes).digest('hex')}`;
}

export function configOf(layers: readonly Buffer[], config: ImageConfig = {}): Buffer {
  const rootfs = { type: 'layers', diff_ids: layers.map(sha256) };
  return Buffer.from(JSON.stringify({ architecture: ARCHITECTURE, os: 'linux', config, rootfs }));
}

/** An image of these layers, which are written into a folder. */
export function imageIn(folder: string, layers: readonly Buffer[], config?: ImageConfig): PackedImage {
  return {
    config: configOf(layers, config),
    layers: layers.map((layer, i) => {
      const file = join(folder, `layer-${i}`);
      writeFileSync(file, layer);
      return { file, at: 0, size: layer.length };
    }),
  };
}
