import type { NodeId } from '../../../core/faults/fault.ts';
import { isAuthentic, type Signed, sign } from '../../../core/text/signature.ts';
import type { Algorithm, Council, LieutenantState } from './council.ts';
import { isOrder, type Order, RETREAT } from './order.ts';

interface Statement {
  readonly council: number;
  readonly order: Order;
}

/** An order signed by the commander and then by each lieutenant who relayed it: v:0:j1:...:jk. */
export type SignedMessage = Signed<Statement | SignedMessage>;

/** SM(m), which tolerates m traitors among at least m + 2 generals (Lamport, Shostak and Pease 1982, section 4). */
export function signedMessages(m: number, bugs: ReadonlySet<string>): Algorithm<SignedMessage> {
  return {
    rounds: m + 1,
    councilOf: (message) => unwrap(message).statement?.council,
    command: ({ number, commander }, order) => sign(commander, { council: number, order }),
    deliberation: (council, me) => new SignedDeliberation(council, me, bugs),
  };
}

class SignedDeliberation implements LieutenantState<SignedMessage> {
  private readonly council: Council;
  private readonly me: NodeId;
  private readonly bugs: ReadonlySet<string>;
  /** V: the orders that the commander has signed, as far as this lieutenant knows. */
  private readonly orders = new Set<Order>();
  private unrelayed: SignedMessage[] = [];

  constructor(council: Council, me: NodeId, bugs: ReadonlySet<string>) {
    this.council = council;
    this.me = me;
    this.bugs = bugs;
  }

  /** SM(m), step 2: adds a properly signed order to V, unless V already contains it. */
  receive(_from: NodeId, message: SignedMessage, round: number): boolean {
    const { signers, authentic, statement } = unwrap(message);
    // A4: a signature can't be forged, and anyone can verify it.
    if (!authentic && !this.bugs.has('unsigned-relay-believed')) return false;
    if (!isOrder(statement?.order) || !this.isValidChain(signers)) return false;
    // A message needs one signature per round, or else a traitor has delayed it (Dolev and Strong 1983, section 3).
    if (signers.length <= round || this.orders.has(statement.order)) return false;
    this.orders.add(statement.order);
    this.unrelayed.push(message);
    return true;
  }

  /** SM(m), step 2 (B) (ii): signs each new order and sends it to every general who has not signed it. */
  messagesToSend(): (readonly [NodeId, SignedMessage])[] {
    const { unrelayed, council, me } = this;
    this.unrelayed = [];
    return unrelayed.flatMap((message) => {
      const { signers } = unwrap(message);
      const relayed = sign(me, message);
      const recipients = council.generals.filter((general) => general !== me && !signers.includes(general));
      return recipients.map((to) => [to, relayed] as const);
    });
  }

  /** SM(m), step 3: choice(V) is the only order in V, or RETREAT if V has two orders or none. */
  decide(): Order {
    const [order] = this.orders;
    return this.orders.size === 1 ? order! : RETREAT;
  }

  private isValidChain(signers: readonly NodeId[]): boolean {
    const { commander, generals } = this.council;
    const hasOnlyPeers = signers.every((general) => generals.includes(general) && general !== this.me);
    return hasOnlyPeers && signers[0] === commander && new Set(signers).size === signers.length;
  }
}

/** Returns the statement, its signers (commander first) and whether all signatures are authentic. */
function unwrap(message: unknown): {
  readonly signers: readonly NodeId[];
  readonly authentic: boolean;
  readonly statement: Partial<Statement> | undefined;
} {
  const signers: NodeId[] = [];
  let authentic = true;
  let inner = message;
  while (typeof inner === 'object' && inner !== null && 'signed' in inner && 'by' in inner) {
    authentic &&= isAuthentic(inner);
    signers.unshift(String(inner.by));
    inner = inner.signed;
  }
  const statement = typeof inner === 'object' && inner !== null ? inner : undefined;
  return { signers, authentic, statement };
}
