import { ANY, ANY6, isVersion6 } from './address.ts';

/** A port that a socket has taken, at one address of the machine or at all of them. */
export interface Claim<Owner> {
  readonly address: string;
  readonly port: number;
  /** Whether a socket of IPv6 refuses IPv4. */
  readonly only6: boolean;
  /** Whether the port is taken even while no socket listens there, as without SO_REUSEADDR. */
  exclusive?: boolean;
  owner: Owner | null;
}

/** Range of the ports that Linux chooses itself (`ip_local_port_range`). */
const EPHEMERAL = 32_768;
const EPHEMERAL_END = 61_000;

/** Ports of a machine that are taken, for one protocol. */
export class Ports<Owner> {
  private readonly claims = new Map<number, Claim<Owner>[]>();
  private next = EPHEMERAL;
  /** Port at one address that leads elsewhere, as by a rule of the kernel's packet filter: sockets may have it all the same, and get none of its packets. */
  private redirected: Claim<Owner> | null = null;

  /** Takes a port, 0 for any free one. Null if a claim that overlaps with it forbids that, as `hinders` decides. */
  claim(
    address: string,
    port: number,
    only6: boolean,
    hinders: (other: Claim<Owner>) => boolean,
  ): Claim<Owner> | null {
    const free = port === 0 ? this.freePort() : port;
    if (free === null) return null;
    const claim: Claim<Owner> = { address, port: free, only6, owner: null };
    if (this.overlapping(claim).some(hinders)) return null;
    const others = this.claims.get(free);
    if (others === undefined) this.claims.set(free, [claim]);
    else others.push(claim);
    return claim;
  }

  release(claim: Claim<Owner>): void {
    const left = (this.claims.get(claim.port) ?? []).filter((other) => other !== claim);
    if (left.length > 0) this.claims.set(claim.port, left);
    else this.claims.delete(claim.port);
  }

  /** Other claims to the port whose addresses overlap with this one's. */
  overlapping(claim: Claim<Owner>): Claim<Owner>[] {
    const others = this.claims.get(claim.port) ?? [];
    return others.filter(
      (other) => other !== claim && (covers(other, claim.address) || covers(claim, other.address)),
    );
  }

  /** Leads packets for the port and address of a claim to its owner from now on, even after a loss of power. */
  redirect(claim: Claim<Owner>): void {
    this.redirected = claim;
  }

  /** Claims with an owner that receive packets for this address; claims to exactly this address come first. */
  at(address: string, port: number): Claim<Owner>[] {
    const { redirected } = this;
    if (redirected?.port === port && redirected.address === address) return [redirected];
    const all = this.claims.get(port);
    if (all === undefined) return [];
    const there = all.filter((claim) => claim.owner !== null && covers(claim, address));
    return there.sort((a, b) => Number(b.address === address) - Number(a.address === address));
  }

  /** All claims that have an owner. */
  owned(): Claim<Owner>[] {
    return [...this.claims.values()].flat().filter(({ owner }) => owner !== null);
  }

  /** Frees all ports. Returns their owners. */
  clear(): Owner[] {
    const owners = this.owned().map(({ owner }) => owner!);
    this.claims.clear();
    return owners;
  }

  private freePort(): number | null {
    for (let tried = EPHEMERAL; tried < EPHEMERAL_END; tried++) {
      const port = this.next++;
      if (this.next === EPHEMERAL_END) this.next = EPHEMERAL;
      if (!this.claims.has(port)) return port;
    }
    return null;
  }
}

function covers({ address, only6 }: Claim<unknown>, other: string): boolean {
  if (address === other || address === ANY6) return address === other || isVersion6(other) || !only6;
  return address === ANY && !isVersion6(other);
}
