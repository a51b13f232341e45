import type { SystemTest } from '../../core/spec/resolve.ts';
import { BranchPoints, RandomStream, type Seed } from '../../core/world/random.ts';
import { semanticsOf } from '../../core/world/semantics.ts';
import type { World } from '../../core/world/world.ts';

/** The number of consecutive seeds that start a slow system in the same way. */
const SEEDS_PER_BOOT = 16;

/**
 * The seed from which traced servers draw their randomness until they are ready. The seeds `7/1`, `7/2` ... that `momus shrink` derives
 * boot like `7`. For a system with `slowStart`, the seeds 1 to 16 boot like 1, the seeds 17 to 32 like 17, and `week-2` like `week`.
 */
export function bootSeedOf({
  spec,
  system,
  servers,
}: Pick<SystemTest, 'spec' | 'system' | 'servers'>): string {
  const own = String(spec.seed);
  if (!servers || spec.world !== 'virtual' || semanticsOf(spec).separateBoots) return own;
  const seed = own.replace(/(?<=.)(\/\d+)+$/, '');
  const [, prefix, digits] = /^(|.+-)([1-9]\d{0,14})$/.exec(seed) ?? [];
  if (system.slowStart !== true || prefix === undefined) return seed;
  const first = Number(digits) - ((Number(digits) - 1) % SEEDS_PER_BOOT);
  return first === 1 && prefix !== '' ? prefix.slice(0, -1) : `${prefix}${first}`;
}

/** The random streams of a world that boots under one seed and continues under another. A snapshot can exchange the second seed and the branches. */
export class Boot extends BranchPoints {
  /** The root stream of the world. */
  readonly random: RandomStream;
  /** Whether the servers are ready. */
  isOver = false;
  /** The number of branch points that the run has reached. */
  passed = 0;
  /** Called when the servers are ready, before the run's own seed takes over. */
  onReady: () => void = () => {};
  private readonly bootSeed: string;
  private seed: Seed;
  /** The branch points of the streams outside the world. */
  private others: BranchPoints | null;
  private suffix = '';
  private readonly streams: (() => void)[] = [];

  constructor(bootSeed: string, seed: Seed, others: BranchPoints | null) {
    super(undefined, others?.moments ?? []);
    this.bootSeed = bootSeed;
    this.seed = seed;
    this.others = others;
    this.random = new RandomStream(`${bootSeed}/world`, this);
  }

  /** Returns the same world, which switches to the run's own seed once it has started. */
  watch(world: World): World {
    const start = async () => {
      await world.start();
      this.isOver = true;
      this.onReady();
      if (String(this.seed) !== this.bootSeed) this.reseed(`@${this.seed}`);
    };
    return { ...world, start };
  }

  /** Continues as another run, which is identical so far. */
  continueAs(seed: Seed, others: BranchPoints | null): void {
    this.seed = seed;
    this.others = others;
  }

  override pathOf(path: string): string {
    return path + this.suffix;
  }

  override onReached(listener: () => void): void {
    this.streams.push(listener);
  }

  override reach(): void {
    const { seed } = this.others!.moments[this.passed++]!;
    this.others!.reach();
    this.reseed(`#${seed}`);
  }

  private reseed(suffix: string): void {
    this.suffix += suffix;
    for (const reseed of this.streams) reseed();
  }
}
