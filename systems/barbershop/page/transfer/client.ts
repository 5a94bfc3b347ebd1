import { createClient } from 'holdfast/client';
import { BookingWithTransferApi } from '../../contracts/transfer.ts';
import { t } from '../foundation/language.ts';
import { sendPatiently } from '../session/clients.ts';

/** The page has checked a file's size, so only a proxy can refuse it for that. */
async function send(url: string, init: RequestInit): Promise<Response> {
  const response = await sendPatiently(url, init);
  if (response.status !== 413) return response;

  const detail = t(
    'Your web server refuses a file of this size. In nginx, set client_max_body_size to 17m.',
  );
  return Response.json({ detail }, { status: 400 });
}

export const transferApi = createClient(BookingWithTransferApi, { fetch: send });
