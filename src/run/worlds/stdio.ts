import { stdioWorld } from '../../worlds/stdio/world.ts';
import { withLineFiles } from './with-line-files.ts';
import type { WorldMaker } from './world-factory.ts';

/** Programs that talk over stdin and stdout, in real time. */
export const messages: WorldMaker<'messages'> = (deployment, setting) => {
  const { nodes, random, folder = null, signal } = setting;
  return stdioWorld({ deployment: withLineFiles(deployment, setting), nodes, random, folder, signal });
};
