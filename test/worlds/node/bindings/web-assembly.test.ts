// @module-tag slow
// @module-tag node-internals
import { expect, test } from 'vitest';
import { textOf } from '../files/machine.ts';
import { runFiles } from '../world.ts';

/** A module that gives on what it imports to open and to sync, as Emscripten calls it. */
function moduleThatSyncs(): string {
  const name = (text: string) => [text.length, ...Buffer.from(text)];
  const section = (id: number, ...content: number[]) => [id, content.length, ...content];
  const openat = [...name('env'), ...name('__syscall_openat'), 0, 0];
  const sync = [...name('wasi_snapshot_preview1'), ...name('fd_sync'), 0, 0];
  return JSON.stringify([
    ...[0, 0x61, 0x73, 0x6d, 1, 0, 0, 0],
    // One type: a number for a number.
    ...section(1, 1, 0x60, 1, 0x7f, 1, 0x7f),
    ...section(2, 2, ...openat, ...sync),
    ...section(7, 2, ...name('open'), 0, 0, ...name('sync'), 0, 1),
  ]);
}

/** Two files are written by WebAssembly, and one of them is synced. */
const PROGRAM = `
const fs = require('node:fs');
const streams = [];
const open = (i) => streams.push(fs.openSync('/data/' + i, 'w')) - 1;
const imports = { env: { __syscall_openat: open }, wasi_snapshot_preview1: { fd_sync() {} } };
const compiled = new WebAssembly.Module(new Uint8Array(${moduleThatSyncs()}));
const { exports: wasm } = new WebAssembly.Instance(compiled, imports);
const files = [wasm.open(0), wasm.open(1)];
for (const file of files) fs.writeSync(streams[file], 'text');
console.log(wasm.sync(files[0]));`;

test('a file that WebAssembly has synced is safe, and no other', () => {
  const { files, stdout, stderr } = runFiles({ 'main.js': PROGRAM });
  expect({ stdout, stderr }).toEqual({ stdout: '0\n', stderr: '' });
  files.losePower('lost');
  expect([0, 1].map((i) => textOf(files, `/data/${i}`))).toEqual(['text', '']);
});

test('WebAssembly hears when a sync fails', () => {
  // 29 is EIO to it.
  const text = PROGRAM.replace(/for \(const file of files\).*/, '');
  expect(runFiles({ 'main.js': text }, { disk: { eio: 1 } }).stdout).toBe('29\n');
});

test('WebAssembly is compiled from a response without the real event loop', () => {
  const text = `
const response = (type) => new Response(new Uint8Array(${moduleThatSyncs()}), { headers: { 'content-type': type } });
const imports = { env: { __syscall_openat: () => 7 }, wasi_snapshot_preview1: { fd_sync() {} } };
const { instance } = await WebAssembly.instantiateStreaming(response('application/wasm'), imports);
console.log(instance.exports.open(0), await WebAssembly.compileStreaming(response('text/html')).catch(String));`;
  expect(runFiles({ 'main.js': `(async () => {${text}})()` }).stdout).toBe(
    "7 TypeError: WebAssembly response has unsupported MIME type 'text/html'\n",
  );
});
