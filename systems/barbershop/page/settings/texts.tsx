import type { TextOverview, UnsentText } from '../../contracts/texts.ts';
import { Form, FormField, type FormValues, SubmitButton } from '../controls/form.tsx';
import { Link } from '../controls/link.tsx';
import { LoadingPlaceholder } from '../controls/notice.tsx';
import { t } from '../foundation/language.ts';
import { staffProblemError, staffProblemMessage } from '../foundation/staff-problems.ts';
import { useAsyncValue } from '../foundation/use-loaded.ts';
import { textApi } from '../session/text-clients.ts';
import { nameText, whenText } from '../shop/shop-format.ts';

/** The owner's view of reminders by text message. */
export function ShopTexts() {
  const loaded = useAsyncValue(textApi.texts);
  const { value: overview, reload } = loaded;
  if (overview === undefined) return <LoadingPlaceholder loaded={loaded} />;

  const { problem, problem_details: details, is_set_up: isSetUp, sent_this_month: count } = overview;
  return (
    <>
      <h2>{t('Text messages')}</h2>
      <p>
        {t('Customers with a mobile number also get their reminder as a text, between 8:00 and 21:00.')}
      </p>
      {problem !== null && <p className="banner">{staffProblemMessage(problem, details)}</p>}
      {isSetUp && (
        <p>
          <b>{t('Sent this month: {count, number}', { count })}</b>
        </p>
      )}
      {problem === null && <TextForms overview={overview} changed={reload} />}
      {overview.unsent.length > 0 && <UnsentTexts texts={overview.unsent} />}
    </>
  );
}

function TextForms({
  overview,
  changed,
}: {
  readonly overview: TextOverview;
  readonly changed: () => void;
}) {
  async function sendTest({ phone = '' }: FormValues): Promise<void> {
    const { problem, problem_details: details } = await textApi.testText({ phone });
    if (problem !== null) throw staffProblemError(problem, details);
    changed();
  }

  return (
    <>
      <Form
        send={(fields) => textApi.saveTextLimit({ daily_max: Number(fields.daily_max) })}
        savedText={t('Saved.')}
      >
        <FormField
          label={t('Texts a day, at most')}
          name="daily_max"
          type="number"
          min={0}
          max={10_000}
          defaultValue={overview.daily_max}
          hint={t('Your provider charges for each. With 0, none is sent.')}
        />
        <SubmitButton>{t('Save limit')}</SubmitButton>
      </Form>
      <Form send={sendTest} savedText={t('The test text is on its way.')}>
        <FormField label={t('Send a test text to')} name="phone" type="tel" />
        <SubmitButton>{t('Send test text')}</SubmitButton>
      </Form>
    </>
  );
}

const UnsentTexts = ({ texts }: { readonly texts: readonly UnsentText[] }) => (
  <>
    <h2>{t('Texts that were not sent')}</h2>
    <ul className="rows">
      {texts.map((text) => (
        <li key={text.id}>
          <div className="summary">
            <b>
              <Link to={`/customers/${text.customer_id}`}>{nameText(text.customer)}</Link> ·{' '}
              {whenText(text.starts_at)}
            </b>
            <p>
              {staffProblemMessage(text.problem, text.problem_details)}{' '}
              {text.is_retried && t('The shop keeps trying.')}
            </p>
          </div>
        </li>
      ))}
    </ul>
  </>
);
