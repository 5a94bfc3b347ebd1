import type { Namesake } from '../../contracts/transfer.ts';
import { Checkbox } from '../controls/form.tsx';
import { t } from '../foundation/language.ts';

interface NamesakeChoicesProps {
  readonly namesakes: readonly Namesake[];
  readonly agreedKeys: readonly string[];
  readonly agree: (keys: string[]) => void;
}

/** Names each address and account that would gain visits by a name alone. */
export function NamesakeChoices({ namesakes, agreedKeys, agree }: NamesakeChoicesProps) {
  if (namesakes.length === 0) return null;

  const agreed = new Set(agreedKeys);
  const keys = namesakes.map(({ key }) => key);
  const choose = (key: string, isAgreed: boolean): void =>
    agree(keys.filter((each) => (each === key ? isAgreed : agreed.has(each))));

  return (
    <>
      <h3>{t('Who gains access')}</h3>
      <p>
        {t('These visits have only a name. Each person whom you tick can see and cancel theirs.')}{' '}
        {t('The others get a separate record, and no reminder.')}
      </p>
      <div className="card">
        {namesakes.length > 1 && (
          <Checkbox
            checked={keys.every((key) => agreed.has(key))}
            onChange={({ target }) => agree(target.checked ? keys : [])}
          >
            <b>{t('All of them')}</b>
          </Checkbox>
        )}
        {namesakes.map(({ key, name, email, has_account: hasAccount, visits }) => (
          <Checkbox
            key={key}
            checked={agreed.has(key)}
            onChange={({ target }) => choose(key, target.checked)}
          >
            {[name, email, hasAccount && t('Account'), `${t('Visits')}: ${visits}`]
              .filter(Boolean)
              .join(' · ')}
          </Checkbox>
        ))}
      </div>
    </>
  );
}
