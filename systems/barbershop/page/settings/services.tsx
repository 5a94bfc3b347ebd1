import type { Service } from '../../contracts/shop.ts';
import { ActionButton, ConfirmButton, DialogButton } from '../controls/actions.tsx';
import { EmptyStateNotice, LoadingPlaceholder } from '../controls/notice.tsx';
import { t } from '../foundation/language.ts';
import { useAsyncValue } from '../foundation/use-loaded.ts';
import { anonymousBookingApi, authenApi, bookingApi } from '../session/clients.ts';
import { reloadShop, useShop } from '../shop/shop.tsx';
import { moneyText } from '../shop/shop-format.ts';
import { saveChange } from './collisions.tsx';
import { atCurrentRevision } from './revision.ts';
import { ServiceForm } from './service-form.tsx';

export function ShopServices() {
  const { services } = useShop();
  const loaded = useAsyncValue(authenApi.team);
  if (loaded.value === undefined) return <LoadingPlaceholder loaded={loaded} />;

  const staff = loaded.value.staff.filter((member) => !member.has_left);
  const namesOf = (ids: Service['barber_ids']): string =>
    ids === null
      ? t('Every barber')
      : staff
          .filter(({ id }) => ids.includes(id))
          .map(({ name }) => name)
          .join(', ') || t('Nobody');
  return (
    <>
      <div className="heading">
        <h2>{t('Services')}</h2>
        <DialogButton label={t('Add service')} title={t('Add service')} className="main">
          {(close) => <ServiceForm staff={staff} saved={close} />}
        </DialogButton>
      </div>
      {services.length === 0 && (
        <EmptyStateNotice>{t('Add what customers can book, such as a haircut.')}</EmptyStateNotice>
      )}
      <ul className="rows">
        {services.map((service, index) => (
          <li key={service.id}>
            <p className="service-label" data-colour={service.colour}>
              <b>
                {service.name} · {moneyText(service.price)}
              </b>
              <br />
              <small>
                {service.group && `${service.group} · `}
                {durationText(service)} · {namesOf(service.barber_ids)}
                {service.barber_terms.length > 0 && ` · ${t('Own prices and durations')}`}
              </small>
            </p>
            <div className="buttons">
              {index > 0 && <ActionButton run={() => moveUp(service.id)}>{t('Move up')}</ActionButton>}
              <DialogButton label={t('Edit')} title={service.name}>
                {(close) => <ServiceForm service={service} staff={staff} saved={close} />}
              </DialogButton>
              <ConfirmButton
                label={t('Remove')}
                yes={t('Yes, remove')}
                run={() =>
                  saveChange((resolution) => bookingApi.removeService({ ...resolution, id: service.id }))
                }
              >
                {t('{name} can no longer be booked. Past visits keep it.', { name: service.name })}
              </ConfirmButton>
            </div>
          </li>
        ))}
      </ul>
    </>
  );
}

const durationText = ({ minutes, cleanup_minutes: cleanup }: Service): string =>
  cleanup > 0
    ? t('{minutes} min + {cleanup} min clean-up', { minutes, cleanup })
    : t('{minutes} min', { minutes });

/** Moves the service within the list as it is stored now. */
async function moveUp(id: number): Promise<void> {
  await atCurrentRevision(async (revision) => {
    const stored = (await anonymousBookingApi.shop()).services.map((each) => each.id);
    const index = stored.indexOf(id);
    if (index < 1) return;

    const ids = stored.toSpliced(index, 1).toSpliced(index - 1, 0, id);
    await bookingApi.orderServices({ ids, revision });
  });
  await reloadShop();
}
