import { beginPurchase, endPurchase, pendingOf, repeatPurchase } from './pending.js';

const refreshMs = 2_000;
const reconnectMs = 10_000;
/** Longer than a purchase can take. */
const requestMs = 15_000;
const boughtMax = 10;
const fewLeft = 10;
const purchasesKey = 'toystore.orders';
/** These decide a purchase. A 503 decides only its own attempt, and says nothing of an earlier one. */
const finalStatuses = [200, 400, 404, 409];

const lost = 'The connection is lost. Trying again; prices and stock may be old.';
const away = 'The catalog cannot be reached right now. Prices and stock may be old.';
const safeAgain = 'You can safely press Buy again: nothing is bought twice.';
const endedElsewhere = 'This purchase was settled or dismissed in another tab. See your orders.';

const byId = (id) => document.getElementById(id);
const money = new Intl.NumberFormat('en', { style: 'currency', currency: 'USD' });

/** The card of each toy, by name. Cards are updated in place, so that typed input is kept. */
const cards = new Map();

/** The event stream, while this tab is visible. */
let stream;

/** Whether the event stream is connected. */
let isFollowed = false;

/** This browser's latest orders, the newest first. They are kept here too, in case storage is blocked. */
let purchases = storedPurchases() ?? [];

showPurchases();
addEventListener('storage', () => {
  purchases = storedPurchases() ?? purchases;
  showPurchases();
  for (const [name, card] of cards) showPending(card, name);
});
document.addEventListener('visibilitychange', follow);
follow();
refresh();
byId('look-up').addEventListener('submit', lookUp);

/**
 * Shows the whole catalog, and then the toys that change. A hidden tab has no stream, because a browser opens
 * only six connections to the shop, and a purchase needs one.
 */
function follow() {
  stream?.close();
  isFollowed = false;
  if (document.hidden) return;

  stream = new EventSource('page/catalog');
  stream.onmessage = ({ data }) => {
    isFollowed = true;
    showNotice('');
    showToys(JSON.parse(data).data);
  };
  stream.addEventListener('changed', ({ data }) => {
    for (const toy of JSON.parse(data)) showToy(cards.get(toy.name), toy);
  });
  stream.addEventListener('away', () => showNotice(away));
  stream.onerror = () => {
    isFollowed = false;
    // The browser reconnects by itself, unless the request was rejected.
    if (stream.readyState === EventSource.CLOSED) setTimeout(follow, reconnectMs);
  };
}

/** Polls where no stream gets through, such as behind a proxy that buffers responses. */
async function refresh() {
  if (!isFollowed && !document.hidden) {
    const { status, data } = await request('products');
    if (data !== undefined && !isFollowed) showToys(data);
    if (!isFollowed) showNotice(data !== undefined ? '' : status === undefined ? lost : away);
  }
  setTimeout(refresh, refreshMs);
}

/** Shows a banner. An empty text hides it. */
function showNotice(text) {
  const notice = byId('notice');
  notice.hidden = text === '';
  if (notice.textContent !== text) notice.textContent = text;
}

function showToys(toys) {
  const list = byId('toys');
  for (const toy of toys) {
    if (!cards.has(toy.name)) cards.set(toy.name, newCard(toy));
    showToy(cards.get(toy.name), toy);
  }
  const names = new Set(toys.map(({ name }) => name));
  for (const name of cards.keys()) if (!names.has(name)) cards.delete(name);
  const wanted = toys.map(({ name }) => cards.get(name));
  const isSame =
    wanted.length === list.children.length && wanted.every((card, at) => card === list.children[at]);
  if (!isSame) list.replaceChildren(...wanted);
  list.removeAttribute('aria-busy');
}

function newCard({ name }) {
  const card = byId('toy').content.firstElementChild.cloneNode(true);
  const form = card.querySelector('form');
  const tile = card.querySelector('.tile');
  card.querySelector('h3').textContent = name;
  tile.textContent = [...name][0] ?? '';
  tile.style.setProperty('--hue', hueOf(name));
  form.quantity.setAttribute('aria-label', `How many of ${name}`);
  // The shop may respond between the two halves of a double click, or while Enter is still held down.
  form.querySelector('button').addEventListener('click', (event) => {
    if (event.detail > 1) event.preventDefault();
  });
  form.addEventListener('keydown', (event) => {
    if (event.key === 'Enter' && event.repeat) event.preventDefault();
  });
  form.addEventListener('submit', (event) => {
    event.preventDefault();
    buy(name, card);
  });
  showPending(card, name);
  return card;
}

/** Keeps a purchase whose outcome is unknown in view. Only the customer sends it again, or dismisses it. */
function showPending(card, name) {
  if (card.dataset.busy === 'true') return;

  const purchase = pendingOf(name);
  const shown = card.querySelector('.pending');
  if (shown?.purchase.key === purchase?.key) return;

  shown?.remove();
  if (shown !== null && card.querySelector('output.bad') !== null) showStatus(card, endedElsewhere);
  if (purchase !== undefined) {
    card.querySelector('input').value = purchase.quantity;
    card.append(newPendingNotice(card, purchase));
  }
  showButton(card);
}

function newPendingNotice(card, purchase) {
  const notice = byId('pending').content.firstElementChild.cloneNode(true);
  const dismiss = notice.querySelector('button');
  notice.purchase = purchase;
  notice.querySelector('p').textContent =
    `Your purchase of ${purchase.quantity} is not confirmed yet. ${safeAgain}`;
  dismiss.setAttribute('aria-label', `Dismiss the purchase of ${purchase.name}`);
  dismiss.addEventListener('click', () => {
    endPurchase(purchase);
    showStatus(card, 'Dismissed. That purchase may still have been made.');
    showPending(card, purchase.name);
    card.querySelector('input').focus();
  });
  return notice;
}

const hueOf = (name) => [...name].reduce((hue, letter) => (hue * 31 + letter.codePointAt(0)) % 360, 7);

function showToy(card, { price, quantity }) {
  card.querySelector('.price').textContent = money.format(price);
  const stock = card.querySelector('.stock');
  const text = quantity === 0 ? 'Sold out' : `${quantity} in stock`;
  if (stock.textContent !== text) {
    // Removing the class and adding it again restarts the animation. The first value is not animated.
    stock.classList.remove('changed');
    if (stock.textContent !== '') requestAnimationFrame(() => stock.classList.add('changed'));
    stock.textContent = text;
  }
  stock.classList.toggle('few', quantity <= fewLeft);
  card.dataset.stock = quantity;
  showButton(card);
}

/** The button is not disabled, because that would take the focus away from it. */
function showButton(card) {
  const button = card.querySelector('button');
  const isBusy = card.dataset.busy === 'true';
  const name = card.querySelector('h3').textContent;
  // A pending purchase may have taken the last toy itself.
  const isSoldOut = card.dataset.stock === '0' && pendingOf(name) === undefined;
  const does = isSoldOut ? 'Sold out:' : isBusy ? 'Buying' : 'Buy';
  const label = `${does} ${name}`;
  if (button.getAttribute('aria-label') === label) return;
  button.setAttribute('aria-disabled', isBusy || isSoldOut);
  button.setAttribute('aria-label', label);
}

async function buy(name, card) {
  if (card.querySelector('button').getAttribute('aria-disabled') === 'true') return;
  const text = card.querySelector('input').value;
  const quantity = Number(text);
  if (!/^\d+$/.test(text) || quantity < 1) {
    showStatus(card, 'How many? 1 or more.', true);
    return;
  }

  // A tab that was frozen may still offer a repeat that another tab has made.
  const pending = pendingOf(name) ?? card.querySelector('.pending')?.purchase;
  if (pending !== undefined && pending.quantity !== quantity) {
    showPending(card, name);
    card.querySelector('input').value = pending.quantity;
    showStatus(card, `First repeat your purchase of ${pending.quantity}, or dismiss it.`, true);
    return;
  }

  card.dataset.busy = 'true';
  card.querySelector('.pending')?.remove();
  showButton(card);
  showStatus(card, 'Buying…');
  const purchase = pending === undefined ? beginPurchase(name, quantity) : repeatPurchase(pending);
  const result = await request('orders', {
    method: 'POST',
    headers: { 'content-type': 'application/json', 'idempotency-key': purchase.key },
    body: JSON.stringify({ name, quantity }),
  });

  // Another tab may have repeated the purchase meanwhile, or even settled it.
  const stored = pendingOf(name);
  const isOnlyAttempt = stored?.key === purchase.key && !stored.isRepeated && !purchase.isRepeated;
  const isDefinite = result.isDefinite || (result.status === 503 && isOnlyAttempt);
  if (isDefinite) endPurchase(purchase);
  delete card.dataset.busy;
  showButton(card);
  showPending(card, name);
  showOutcome(card, purchase, { ...result, isDefinite });
}

function showOutcome(card, { key, name, quantity }, { status, isDefinite, data, why }) {
  if (data !== undefined) {
    showStatus(card, `Bought: order ${data.order_number}.`);
    addPurchase({ number: data.order_number, name, quantity });
  } else if (!isDefinite && pendingOf(name)?.key !== key) {
    showStatus(card, endedElsewhere);
  } else if (!isDefinite && status === 503) {
    // The shop's message says that nothing was done, which is true only of this attempt.
    showStatus(card, 'The shop is unavailable. Your earlier attempt may have succeeded.', true);
  } else {
    showStatus(card, why, true);
  }
}

function showStatus(card, text, isBad = false) {
  const output = card.querySelector('output');
  output.textContent = text;
  output.classList.toggle('bad', isBad);
}

/** Returns undefined if storage is blocked, or holds something else. */
function storedPurchases() {
  try {
    return JSON.parse(localStorage.getItem(purchasesKey)).filter(({ number }) => Number.isInteger(number));
  } catch {
    return undefined;
  }
}

function addPurchase(purchase) {
  // One more is kept than shown, which tells that the list leaves some out.
  const earlier = purchases.filter(({ number }) => number !== purchase.number);
  purchases = [purchase, ...earlier].slice(0, boughtMax + 1);
  showPurchases();
  try {
    localStorage.setItem(purchasesKey, JSON.stringify(purchases));
  } catch {
    // The list then lasts until the page is closed.
  }
}

function showPurchases() {
  const lines = purchases.slice(0, boughtMax).map(({ number, name, quantity }) => {
    const line = document.createElement('li');
    for (const text of [`${quantity} × ${name}`, `order ${number}`]) {
      line.append(Object.assign(document.createElement('span'), { textContent: text }));
    }
    return line;
  });
  byId('bought').replaceChildren(...lines);
  byId('older-bought').hidden = purchases.length <= boughtMax;
  byId('none-bought').hidden = lines.length > 0;
}

async function lookUp(event) {
  event.preventDefault();
  const found = byId('found');
  const show = (text, isBad) => {
    found.textContent = text;
    found.classList.toggle('bad', isBad);
  };
  const [, number] = /^(?:order)?\s*#?(\d+)\.?$/i.exec(byId('number').value.trim()) ?? [];
  if (number === undefined) {
    show('Type the number of an order, such as 12.', true);
    return;
  }
  show('Looking…', false);
  const { status, data, why } = await request(`orders/${number}`);
  if (data !== undefined) show(`Order ${data.number}: ${data.quantity} × ${data.name}`, false);
  else show(status === 404 ? `There is no order ${number}.` : why, true);
}

/** Returns the shop's `data`, or `why` it failed, for the user. `isDefinite`: the outcome is final. */
async function request(path, options) {
  try {
    const response = await fetch(path, { ...options, signal: AbortSignal.timeout(requestMs) });
    const { data, error } = await response.json();
    const isDefinite = finalStatuses.includes(response.status);
    return { status: response.status, isDefinite, data, why: sentence(error?.message) };
  } catch {
    return { isDefinite: false, why: 'The shop cannot be reached.' };
  }
}

/** Turns an error message such as `not enough stock` into a sentence. */
function sentence(text = 'Something went wrong') {
  return `${text[0].toUpperCase()}${text.slice(1)}${text.endsWith('.') ? '' : '.'}`;
}
