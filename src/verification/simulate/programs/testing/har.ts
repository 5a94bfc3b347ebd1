const pairs = (record = {}) => Object.entries(record).map(([name, value]) => ({ name, value }));

/** An entry of a HAR file, for a line such as `POST /orders`. */
export function harEntry(
  line,
  { body, headers, reply, replyHeaders, status = 200, origin = 'https://api.shop.invalid' } = {},
) {
  const [method, path] = line.split(' ');
  const content = (value) => value && { mimeType: 'application/json', text: JSON.stringify(value) };
  return {
    request: { method, url: origin + path, headers: pairs(headers), postData: content(body) },
    response: { status, headers: pairs(replyHeaders), content: content(reply) },
  };
}

export const harDocumentOf = (...entries) => ({ log: { entries } });
