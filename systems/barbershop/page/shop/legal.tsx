import { LoadingPlaceholder } from '../controls/notice.tsx';
import { hrefOf } from '../foundation/address.ts';
import { t } from '../foundation/language.ts';
import { useAsyncValue } from '../foundation/use-loaded.ts';
import { anonymousBookingApi } from '../session/clients.ts';
import { useShopState } from './shop.tsx';
import { PageHeading } from './title.tsx';

export function LegalPage({ kind }: { readonly kind: 'privacy' | 'imprint' }) {
  const loaded = useAsyncValue(anonymousBookingApi.legalTexts);
  return (
    <div className="legal panel stack">
      <PageHeading>{kind === 'privacy' ? t('Privacy notice') : t('Imprint')}</PageHeading>
      {loaded.value ? <p className="note">{loaded.value[kind]}</p> : <LoadingPlaceholder loaded={loaded} />}
    </div>
  );
}

/** For a form that asks for personal data. It opens a new tab, so that the form keeps its input. */
export function PrivacyLink() {
  if (!useShopState().value?.face.has_privacy) return null;
  return (
    <a href={hrefOf('/privacy')} target="_blank" rel="noreferrer">
      {t('Privacy notice')}
    </a>
  );
}
