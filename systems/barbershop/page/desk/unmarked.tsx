import { ActionButton, DialogButton } from '../controls/actions.tsx';
import { t } from '../foundation/language.ts';
import { limits } from '../foundation/limits.ts';
import { useAsyncValue } from '../foundation/use-loaded.ts';
import { bookingApi } from '../session/clients.ts';
import { dayText } from '../shop/shop-format.ts';

/** Says how many visits of earlier days are missing from the revenue, and offers to complete them. */
export function UnmarkedVisits({ changed }: { readonly changed: () => void }) {
  const { value: unmarked, reload } = useAsyncValue(bookingApi.unmarked, limits.dashboardRefreshMs);
  if (!unmarked?.first_starts_at) return null;
  const { count, until, first_starts_at: firstStart } = unmarked;

  async function completeAll(): Promise<void> {
    try {
      for (let remaining = count; remaining > 0;)
        ({ remaining } = await bookingApi.completeUnmarked({ until }));
    } finally {
      reload();
      changed();
    }
  }

  return (
    <div className="banner heading unmarked">
      <p>
        {t(
          '{count, plural, one {# past visit is} other {# past visits are}} unmarked and not in the revenue.',
          { count },
        )}
      </p>
      <DialogButton label={t('Complete all')} title={t('Complete all')}>
        {(close) => (
          <>
            <p>
              {t('The oldest is from {day}. Mark any no-shows in the calendar first.', {
                day: dayText(firstStart),
              })}
            </p>
            <p>{t('Visits that ended over a day ago get no rating mail.')}</p>
            <ActionButton className="main" run={() => completeAll().then(close)}>
              {t('Complete {count, plural, one {# visit} other {# visits}}', { count })}
            </ActionButton>
          </>
        )}
      </DialogButton>
    </div>
  );
}
