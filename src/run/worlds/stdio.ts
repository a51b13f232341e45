import { stdioWorld } from '../../stdio/world.ts';
import type { WorldMaker } from './door.ts';
import { withLineFiles } from './with-line-files.ts';

/** Programs that talk over stdin and stdout, in real time. */
export const messages: WorldMaker<'messages'> = (deployment, setting) => {
  const { nodes, random, folder = null, signal } = setting;
  return stdioWorld({ deployment: withLineFiles(deployment, setting), nodes, random, folder, signal });
};
