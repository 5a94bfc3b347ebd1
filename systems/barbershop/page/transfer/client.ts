import { createClient } from 'holdfast/client';
import { BookingWithTransferApi } from '../../contracts/transfer.ts';
import { sendPatiently } from '../session/clients.ts';

export const transferApi = createClient(BookingWithTransferApi, { fetch: sendPatiently });
