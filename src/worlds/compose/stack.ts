import { StartError } from '../../core/errors/start-error.ts';
import { UsageError } from '../../core/errors/usage-error.ts';
import type { UsedImages } from '../../core/spec/test-spec.ts';
import { SECOND } from '../../core/world/nanos.ts';
import { type PlannedService, planServices } from './host/plan.ts';
import { sharedNotes } from './host/storage.ts';
import { usedImages } from './images/cache.ts';
import { prepareImages } from './images/prepare-images.ts';
import type { ComposeProject } from './project.ts';

/** Time allowed for a service to become ready. It is generous because databases are initialized in every run. */
export const START_TIMEOUT = 120 * SECOND;

/** A Compose project with unpacked images, ready for its services to be started on hosts. */
export interface Stack {
  readonly project: ComposeProject;
  readonly services: ReadonlyMap<string, PlannedService>;
  /** The services' images, as the run's spec records them. */
  readonly images: UsedImages;
  /** One-line notes for the user about the files. */
  readonly notes: readonly string[];
  /** Notes that stay out of the history: the project's warnings, and notes on this machine's images, which may differ in a replay. */
  readonly imageNotes: readonly string[];
}

/**
 * Builds or pulls the images and unpacks them. `pinnedImages` pins the images of an earlier run. Rejects with a `UsageError`
 * that says what is missing.
 */
export async function prepareStack(project: ComposeProject, pinnedImages?: UsedImages): Promise<Stack> {
  const imageNotes = [...project.warnings];
  const images = await withNotes(
    project,
    prepareImages(project, (note) => imageNotes.push(note), pinnedImages),
  );
  return {
    project,
    services: planServices(project, images),
    images: usedImages(images.values()),
    notes: [...project.notes, ...sharedNotes(project)],
    imageNotes,
  };
}

/**
 * Awaits `result`, and appends the project's notes to a usage or start error. A note, such as an unset variable, may be
 * the cause.
 */
export async function withNotes<T>({ notes }: ComposeProject, result: Promise<T>): Promise<T> {
  try {
    return await result;
  } catch (error) {
    if (notes.length === 0) throw error;
    if (error instanceof UsageError)
      throw new UsageError([...error.message.split('\n'), ...notes], { cause: error });
    if (error instanceof StartError)
      throw new StartError([error.message, ...notes].join('\n'), { cause: error });
    throw error;
  }
}

/** Starts each service once its dependencies are started, healthy or completed, as `depends_on` specifies. */
export async function startInOrder(
  { services }: ComposeProject,
  start: (service: string) => Promise<void>,
  ready: (service: string) => Promise<void>,
): Promise<void> {
  const started = new Map<string, Promise<void>>();
  for (const { name, dependsOn } of services) {
    const dependencies = dependsOn.map(async ({ service, until }) => {
      await started.get(service);
      if (until !== 'started' && started.has(service)) await ready(service);
    });
    started.set(
      name,
      Promise.all(dependencies).then(() => start(name)),
    );
  }
  await Promise.all(started.values());
}
