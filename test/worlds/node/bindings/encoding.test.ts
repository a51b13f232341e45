// @module-tag slow
// @module-tag node-internals
import { expect, test } from 'vitest';
import { runFiles } from '../world.ts';

const PROGRAM = `
console.log(new TextEncoder().encode('text') instanceof Uint8Array, new TextEncoder().encode('text').length);
new Blob(['text']).arrayBuffer().then((bytes) => console.log(bytes instanceof ArrayBuffer, bytes.byteLength));`;

test('packages find that encoded texts, and what is in a Blob, are bytes', () => {
  const { stdout, stderr } = runFiles({ 'main.js': PROGRAM });
  expect({ stdout, stderr }).toEqual({ stdout: 'true 4\ntrue 4\n', stderr: '' });
});
