/**
 * The purchases whose outcome this browser does not know. Each is stored with its idempotency key before it
 * is sent, so that it can be repeated after a reload and still be made only once. Each has a storage item of
 * its own, so that two tabs do not overwrite each other's.
 */

const itemPrefix = 'toystore.pending.';

/** This copy also serves when storage is blocked. */
let pending = storedPending();

/** Returns the pending purchases of a toy, as `{ key, name, quantity }`. */
export function pendingOf(name) {
  return pending.filter((purchase) => purchase.name === name);
}

/** Returns the pending purchase of this quantity of a toy, or else a new one. */
export function beginPurchase(name, quantity) {
  const known = pendingOf(name).find((purchase) => purchase.quantity === quantity);
  if (known !== undefined) return known;

  const purchase = { key: newKey(), name, quantity };
  pending.push(purchase);
  try {
    localStorage.setItem(itemPrefix + purchase.key, JSON.stringify(purchase));
  } catch {
    // The key then lasts until the page is closed.
  }
  return purchase;
}

/** Forgets a purchase whose outcome is known. */
export function endPurchase({ key }) {
  pending = pending.filter((purchase) => purchase.key !== key);
  try {
    localStorage.removeItem(itemPrefix + key);
  } catch {
    // Storage is blocked, so it was not stored.
  }
}

function storedPending() {
  try {
    const items = Object.keys(localStorage).filter((item) => item.startsWith(itemPrefix));
    return items.map((item) => JSON.parse(localStorage.getItem(item)));
  } catch {
    return [];
  }
}

/** Returns a random key. `crypto.randomUUID` is available only on secure pages. */
function newKey() {
  const bytes = crypto.getRandomValues(new Uint8Array(16));
  return Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join('');
}
