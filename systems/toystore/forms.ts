import type { FastifyInstance } from 'fastify';
import { decompressBody, refuseCrossSite } from 'holdfast/service';

const formType = 'application/x-www-form-urlencoded';
const numericFields: readonly string[] = ['quantity', 'leader_id', 'order_number', 'settled_below'];

/**
 * Lets the routes of `app` take a URL-encoded form in place of JSON. Any web page can send a form, so a POST
 * from another origin is refused.
 */
export function acceptForms(app: FastifyInstance): void {
  const parseJson = app.getDefaultJsonParser('error', 'error');

  // This runs after a route's guard, so a request without the cluster key gets 401.
  app.addHook('preValidation', refuseCrossSite);
  app.addContentTypeParser(formType, { parseAs: 'buffer' }, (request, sent: Buffer, done) => {
    const bytes = decompressBody(request, sent);
    if (bytes instanceof Error) {
      done(bytes);
      return;
    }

    const body = bytes.toString();
    // `curl -d` labels JSON as a form too.
    if (body.trimStart().startsWith('{')) parseJson(request, body, done);
    else done(null, body === '' ? undefined : fieldsOf(body));
  });
}

function fieldsOf(form: string): Record<string, unknown> {
  const fields = [...new URLSearchParams(form)].map(([name, text]) => [
    name,
    numericFields.includes(name) ? integerOrText(text) : text,
  ]);
  return Object.fromEntries(fields);
}

/** Other text is left for the route to refuse. */
export function integerOrText(text: string): number | string {
  return /^-?\d+$/.test(text) ? Number(text) : text;
}
