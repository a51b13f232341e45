/** The events that record the progress of a node's membership change. */

export const MEMBER_LEFT = 'members/left';
export const MEMBER_JOINED = 'members/joined';

/** The cluster rejected a step without any effect. The value is its reason. */
export const MEMBER_REFUSED = 'members/refused';

/** A step has an unknown outcome. The value is its error. */
export const MEMBER_UNANSWERED = 'members/unanswered';

/** The node may or may not have been removed. The value says why that is unknown. */
export const MEMBER_UNCONFIRMED = 'members/unconfirmed';

/** The operator has asked once for this node's removal, and makes no further change. The value says what is known of the outcome. */
export const MEMBER_RETIRED = 'members/retired';

/** The change made no progress after all faults had healed, and the operator gave up. */
export const MEMBER_ABANDONED = 'members/abandoned';
