import { ErrorMessage } from './form.tsx';
import { chooseLanguage, currentLanguage, languages, t } from './language.ts';
import { Link } from './link.tsx';
import { authenApi } from './session/clients.ts';
import { sessionStore } from './session/session.ts';
import { useShopState } from './shop.tsx';
import { useAsyncAction } from './use-attempt.ts';

/** Each language with its own name for itself. */
export const languageOptions = languages.map((code) => {
  const name = new Intl.DisplayNames(code, { type: 'language' }).of(code) ?? code;
  return [code, name.charAt(0).toLocaleUpperCase(code) + name.slice(1)] as const;
});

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
