/** Half of an id. The other half tells one incarnation's join requests apart. */
const inheritedDigits = 8;

/** The id of the node that an incarnation asks to become. It begins like that incarnation's own id. */
export function joiningNodeId(origin: string, randomId: string): string {
  return origin.slice(0, inheritedDigits) + randomId.slice(inheritedDigits);
}

/** Whether the node comes from a join of that incarnation. Joins of releases before 0.8.0 never match. */
export function isNodeJoinedBy(node: string, origin: string): boolean {
  return node.startsWith(origin.slice(0, inheritedDigits));
}
