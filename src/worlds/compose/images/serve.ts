import { text } from 'node:stream/consumers';
import { UsageError } from '../../../core/errors/usage-error.ts';
import { type PreparedImages, prepareAll, type WantedImages } from './prepare.ts';

// Entry point of the process that prepares images. Reads `WantedImages` from stdin and prints `PreparedImages`, both as
// JSON.
const notes: string[] = [];
const wanted = JSON.parse(await text(process.stdin)) as WantedImages;
const answer = await prepareAll(wanted, (note) => notes.push(note)).then(
  (images): PreparedImages => ({ images: [...images], notes }),
  (error): PreparedImages => {
    if (error instanceof UsageError) return { mistakes: error.message.split('\n') };
    throw error;
  },
);
process.stdout.write(JSON.stringify(answer));
