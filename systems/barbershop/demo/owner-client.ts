import { createClient } from 'holdfast/client';
import { BookingWithTransferApi } from '../contracts/transfer.ts';

export const ownerClientAt = (baseUrl: string, token: string) =>
  createClient(BookingWithTransferApi, { baseUrl, headers: { authorization: `Bearer ${token}` } });

export type OwnerClient = ReturnType<typeof ownerClientAt>;
