/**
 * The purchases whose outcome this browser does not know. Each is stored with its idempotency key before it
 * is sent, so that any tab can repeat it, also after a reload, and it is still made only once. Each has a
 * storage item of its own, so that two tabs do not overwrite each other's.
 */

const itemPrefix = 'toystore.pending.';

/** The purchases that storage has refused. They last until the page is closed. */
let unstored = [];

/** Returns the pending purchase of a toy, as `{ key, name, quantity }`, if it has one in any tab. */
export function pendingOf(name) {
  return [...storedPending(), ...unstored].find((purchase) => purchase.name === name);
}

export const beginPurchase = (name, quantity) => store({ key: newKey(), name, quantity });

/** Notes a further attempt, after which a 503 no longer settles the purchase in any tab. */
export const repeatPurchase = (purchase) => store({ ...purchase, isRepeated: true });

function store(purchase) {
  try {
    localStorage.setItem(itemPrefix + purchase.key, JSON.stringify(purchase));
  } catch {
    unstored.push(purchase);
  }
  return purchase;
}

/** Forgets a purchase whose outcome is known, or that the customer has dismissed. */
export function endPurchase({ key }) {
  unstored = unstored.filter((purchase) => purchase.key !== key);
  try {
    localStorage.removeItem(itemPrefix + key);
  } catch {
    // Storage is blocked, so it was not stored.
  }
}

function storedPending() {
  try {
    const items = Object.keys(localStorage).filter((item) => item.startsWith(itemPrefix));
    return items.sort().flatMap((item) => JSON.parse(localStorage.getItem(item)) ?? []);
  } catch {
    return [];
  }
}

/** Returns a random key. `crypto.randomUUID` is available only on secure pages. */
function newKey() {
  const bytes = crypto.getRandomValues(new Uint8Array(16));
  return Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join('');
}
