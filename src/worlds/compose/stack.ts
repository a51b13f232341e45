import { StartError } from '../../core/errors/start-error.ts';
import { UsageError } from '../../core/errors/usage-error.ts';
import type { UsedImages } from '../../core/spec/test-spec.ts';
import { SECOND } from '../../core/world/nanos.ts';
import { type PlannedService, planServices } from './host/plan.ts';
import { sharedNotes } from './host/storage.ts';
import { usedImages } from './images/cache.ts';
import { prepareImages } from './images/prepare-images.ts';
import type { ComposeProject } from './project.ts';

/** How long a service may take from its start until it is ready: databases are made anew in each run. */
export const STARTS_WITHIN = 120 * SECOND;

/** A compose project whose images are unpacked: each service can be started on a host of its own. */
export interface Stack {
  readonly project: ComposeProject;
  readonly services: ReadonlyMap<string, PlannedService>;
  /** The images of its services, as the spec of the run names them. */
  readonly images: UsedImages;
  /** Notes for the user on the files, a line each. */
  readonly notes: readonly string[];
  /** Notes that stay out of the history: the project's warnings, and notes on this machine's images, which may differ in a replay. */
  readonly imageNotes: readonly string[];
}

/** Builds or pulls the images and unpacks them; `asked`: those that an earlier run used. Rejects with a `UsageError` that says what is missing. */
export async function prepareStack(project: ComposeProject, asked?: UsedImages): Promise<Stack> {
  const imageNotes = [...project.warnings];
  const images = await withNotes(
    project,
    prepareImages(project, (note) => imageNotes.push(note), asked),
  );
  return {
    project,
    services: planServices(project, images),
    images: usedImages(images.values()),
    notes: [...project.notes, ...sharedNotes(project)],
    imageNotes,
  };
}

/** Passes on a result; an error also says what is odd in the files, such as a variable that is not set: it may be the reason. */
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

/** Starts each service once those are started, healthy or done that it depends on. */
export async function startInOrder(
  { services }: ComposeProject,
  start: (service: string) => Promise<void>,
  ready: (service: string) => Promise<void>,
): Promise<void> {
  const begun = new Map<string, Promise<void>>();
  for (const { name, dependsOn } of services) {
    const needed = dependsOn.map(async ({ service, until }) => {
      await begun.get(service);
      if (until !== 'started' && begun.has(service)) await ready(service);
    });
    begun.set(
      name,
      Promise.all(needed).then(() => start(name)),
    );
  }
  await Promise.all(begun.values());
}
