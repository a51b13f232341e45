import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { removeTree } from '../../core/runtime/remove.ts';
import type { Engine, EngineImage } from '../../worlds/compose/images/engines/engine.ts';
import type { EngineAnswer, EngineRequest } from '../../worlds/compose/images/engines/outside.ts';
import type { Container } from './container.ts';
import { withDriveLetters } from './paths.ts';

/**
 * Finds, pulls, builds and saves compose images on behalf of Momus in the container. Momus forwards these requests
 * instead of mounting the engine's socket, which would give the container root on the engine's machine. This also keeps
 * the user's registry logins outside.
 */
export async function serveEngine(
  engine: Engine,
  request: EngineRequest,
  container: Container,
): Promise<EngineAnswer> {
  try {
    return { result: await perform(engine, request, container) };
  } catch (error) {
    return { error: (error as Error).message };
  }
}

function perform(engine: Engine, request: EngineRequest, container: Container): unknown {
  switch (request.call) {
    case 'describe':
      return { client: engine.client, version: engine.version };
    case 'find':
      return engine.find(request.name);
    case 'pull':
      return engine.pull(request.name);
    case 'build':
      return engine.build!(request.name, request.flags.map(withDriveLetters), request.input);
    case 'save':
      return saveInto(container, engine, request.image, request.file);
  }
}

async function saveInto(
  container: Container,
  engine: Engine,
  image: EngineImage,
  file: string,
): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), 'momus-image-'));
  try {
    const inputFile = join(folder, 'image.tar');
    await engine.save(image, inputFile);
    const { failed, stderr } = await container.exec(['--interactive'], ['sh', '-c', 'cat >"$0"', file], {
      inputFile,
    });
    if (failed) throw new Error(`it could not be copied into the container: ${stderr}`);
  } finally {
    removeTree(folder);
  }
}
