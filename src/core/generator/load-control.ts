import type { NodeId } from '../faults/fault.ts';
import type { RandomStream } from '../world/random.ts';
import type { Generator, GeneratorContext } from './generator.ts';

/** Lets a nemesis move the workload's operations to the moments at which they matter. The workload still chooses the operations. */
export interface Load {
  /** Makes up to `count` idle clients of a node begin an operation, in addition to the usual rate. */
  request(node: NodeId, count: number, wanted?: 'read' | 'change'): void;
  /** Stops the usual operations until the returned function is called, or until the faults end unless it `outlastsFaults`. */
  suspend(outlastsFaults?: boolean): () => void;
}

interface Request extends Pick<GeneratorContext, 'wanted'> {
  readonly node: NodeId;
}

/** Applies the requests of nemeses to a workload. */
export class LoadControl implements Load {
  private readonly requested: Request[] = [];
  private suspensions = 0;
  private lastingSuspensions = 0;

  request(node: NodeId, count: number, wanted?: Request['wanted']): void {
    for (let i = 0; i < count; i++) this.requested.push({ node, wanted });
  }

  suspend(outlastsFaults = false): () => void {
    const change = (by: number) => {
      this.suspensions += by;
      if (outlastsFaults) this.lastingSuspensions += by;
    };
    change(1);
    return () => change(-1);
  }

  /** Whether the clients stay idle between the healing and the final reads. */
  get staysSuspended(): boolean {
    return this.lastingSuspensions > 0;
  }

  /** `paced` and `unpaced` are the same workload, with and without its rate. Only `paced` observes events. */
  apply(paced: Generator, unpaced: Generator, random: RandomStream): Generator {
    return {
      next: (context) => {
        for (let request = this.requested.shift(); request; request = this.requested.shift()) {
          const step = unpaced.next({ ...onNode(request.node, context), random, wanted: request.wanted });
          if (step !== 'done' && 'op' in step) return step;
        }
        return this.suspensions > 0 ? { pending: {} } : paced.next(context);
      },
      observe: paced.observe?.bind(paced),
    };
  }
}

function onNode(node: NodeId, context: GeneratorContext): GeneratorContext {
  const { nodes, threads, free } = context;
  return {
    ...context,
    threads: threads.filter((thread) => thread !== 'nemesis'),
    free: free.filter((thread) => thread !== 'nemesis' && nodes[thread % nodes.length] === node),
  };
}
