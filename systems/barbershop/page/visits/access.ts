import type { Access, Visit } from '../../contracts/visits.ts';
import { anonymousBookingApi, bookingApi } from '../session/clients.ts';

export interface VisitProps {
  readonly visit: Visit;
  readonly access: Access;
  readonly changed: () => void;
}

export const apiFor = ({ token }: Access): typeof bookingApi =>
  token === undefined ? bookingApi : anonymousBookingApi;
