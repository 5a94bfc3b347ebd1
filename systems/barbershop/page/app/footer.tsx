import { ErrorMessage } from '../controls/form.tsx';
import { Link } from '../controls/link.tsx';
import { chooseLanguage, currentLanguage, languageOptions, t } from '../foundation/language.ts';
import { useAsyncAction } from '../foundation/use-attempt.ts';
import { authenApi } from '../session/clients.ts';
import { sessionStore } from '../session/session.ts';
import { useShopState } from '../shop/shop.tsx';

async function choose(language: string): Promise<void> {
  await chooseLanguage(language);
  if (sessionStore.value !== undefined) await authenApi.setLanguage({ language });
}

export function Footer() {
  const face = useShopState().value?.face;
  const [problem, attempt] = useAsyncAction();
  return (
    <div className="footer">
      <select
        aria-label={t('Language')}
        value={currentLanguage()}
        onChange={({ target }) => attempt(() => choose(target.value))}
      >
        {languageOptions.map(([code, name]) => (
          <option key={code} value={code} lang={code}>
            {name}
          </option>
        ))}
      </select>
      {face?.has_privacy && <Link to="/privacy">{t('Privacy notice')}</Link>}
      {face?.has_imprint && <Link to="/imprint">{t('Imprint')}</Link>}
      {problem !== '' && <ErrorMessage>{problem}</ErrorMessage>}
    </div>
  );
}
