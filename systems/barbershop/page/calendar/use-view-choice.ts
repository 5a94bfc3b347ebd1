import { DateText } from '../../contracts/schemas.ts';
import { currentQuery, currentRoute, navigate } from '../foundation/address.ts';
import { useStore } from '../foundation/store.ts';

/** What the user has chosen to see. Whatever is undefined has its default. */
interface ViewChoice {
  readonly date: string | undefined;
  readonly unit: 'week' | undefined;
  /** The id of a barber, or 0 for all. */
  readonly barber: number | undefined;
}

/** The choice is kept in the URL, so that it survives Back and a reload, and a mail can link to a day. */
export function useViewChoice(): [ViewChoice, (change: Partial<ViewChoice>) => void] {
  const query = new URLSearchParams(useStore(currentQuery));
  const choice: ViewChoice = {
    date: DateText.safeParse(query.get('date')).data,
    unit: query.get('unit') === 'week' ? 'week' : undefined,
    barber: query.has('barber') ? Number(query.get('barber')) : undefined,
  };

  function choose(change: Partial<ViewChoice>): void {
    const next = new URLSearchParams();
    for (const [name, value] of Object.entries({ ...choice, ...change })) {
      if (value !== undefined) next.set(name, `${value}`);
    }
    navigate(currentRoute.value + (next.size > 0 ? `?${next}` : ''), { replace: true });
  }
  return [choice, choose];
}
