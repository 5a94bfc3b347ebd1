import type { Block, Calendar } from '../../contracts/desk.ts';

/** What the user has opened in the calendar. */
export type Selection =
  | { readonly kind: 'visit'; readonly id: number }
  | { readonly kind: 'block'; readonly block: Block }
  | { readonly kind: 'new'; readonly barberId?: number; readonly startsAt?: string };

export interface CalendarViewProps {
  readonly calendar: Calendar & { readonly from: string; readonly days: number };
  readonly select: (selection: Selection) => void;
}
