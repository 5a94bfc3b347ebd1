/** The violations found, with a message for each. */
export interface ChatDeliveryViolations {
  /** Acknowledged messages that were not received exactly once and at their position. */
  readonly lostOrDoubled: readonly string[];
  /** Members that did not receive the same messages, in the same order, as the first member. */
  readonly unequal: readonly string[];
}

export interface ChatClientTranscript {
  readonly name: string;
  /** The received messages in arrival order, each as its position and id, such as `17 anna.4`. */
  readonly messages: readonly string[];
}

/** Compares `places`, the acknowledged positions by id, with `heard`, what each member received. */
export function findChatDeliveryViolations(
  places: ReadonlyMap<string, number>,
  heard: readonly ChatClientTranscript[],
): ChatDeliveryViolations {
  const [first = { name: 'nobody', messages: [] }, ...others] = heard;
  return {
    lostOrDoubled: lostOrDoubled(places, first.messages),
    unequal: others.flatMap((other) => unequal(first, other)),
  };
}

function lostOrDoubled(
  places: ReadonlyMap<string, number>,
  messages: readonly string[],
): readonly string[] {
  const receivedAt = new Map<string, string>();
  for (const message of messages) {
    const [seq = '', id = ''] = message.split(' ');
    receivedAt.set(id, receivedAt.has(id) ? `${receivedAt.get(id)} and ${seq}` : seq);
  }
  return [...places].flatMap(([id, seq]) => {
    const at = receivedAt.get(id);
    return at === String(seq) ? [] : [`${id} has place ${seq}, and was heard at ${at ?? 'none'}.`];
  });
}

function unequal(first: ChatClientTranscript, other: ChatClientTranscript): readonly string[] {
  const length = Math.max(first.messages.length, other.messages.length);
  for (let at = 0; at < length; at++) {
    const one = first.messages[at];
    const two = other.messages[at];
    if (one !== two) return [`${first.name} heard "${one}", and ${other.name} heard "${two}" instead.`];
  }
  return [];
}
