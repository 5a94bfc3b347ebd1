import { useState } from 'react';
import { limits } from '../../contracts/files/limits.ts';
import { ImportError } from '../../contracts/files/problems.ts';
import type { ImportKind, ImportOutcome, ImportReport, ImportRequest } from '../../contracts/transfer.ts';
import { Checkbox, ErrorMessage, Form, FormField, SubmitButton } from '../controls/form.tsx';
import { LoadFailureNotice } from '../controls/notice.tsx';
import { t } from '../foundation/language.ts';
import { ColumnChoices, QuestionChoices, UsualLengthChoice } from './choices.tsx';
import { transferApi } from './client.ts';
import { problemText } from './labels.ts';
import { NamesakeChoices } from './namesakes.tsx';
import { Counts, OutsideHours, RejectedRows, Sample, UnreadDetails, UnusedColumns } from './outcome.tsx';
import { usePreview } from './use-preview.ts';

const megabytes = limits.fileBytesMax / 1e6;
const focus = (element: HTMLElement | null): void => element?.focus();

const changesAnything = ({ added, extended, unreminded }: ImportOutcome): boolean =>
  added + extended + unreminded > 0;

export function Import({ stored }: { readonly stored: () => void }) {
  const [kind, setKind] = useState<ImportKind>('customers');
  const [file, setFile] = useState<File>();
  const [report, setReport] = useState<ImportReport>();
  const [refusal, setRefusal] = useState('');

  async function choose(chosenKind: ImportKind, chosen: File | undefined): Promise<void> {
    if (chosen === undefined) return;
    setKind(chosenKind);
    setReport(undefined);

    const isTooLarge = chosen.size > limits.fileBytesMax;
    const { problem } = new ImportError('too_large', { megabytes });
    setRefusal(isTooLarge ? problemText(problem) : '');
    // A copy is sent, because a browser cannot read a file again that has been edited since.
    if (!isTooLarge) setFile(new File([await chosen.arrayBuffer()], chosen.name));
  }

  function finish(result: ImportReport): void {
    setFile(undefined);
    setReport(result);
    stored();
  }

  return (
    <>
      {report?.outcome && (
        <>
          <p className="banner" tabIndex={-1} ref={focus}>
            {t('The import is complete.')}
          </p>
          <Counts outcome={report.outcome} />
          <RejectedRows report={report} />
        </>
      )}
      <p>{t('Set up your services and your team first. Then import customers, and then appointments.')}</p>
      {file === undefined ? (
        (['customers', 'appointments'] as const).map((each) => (
          <FormField
            key={each}
            label={
              each === 'customers'
                ? t('File of customers (CSV, Excel or vCard)')
                : t('File of appointments (CSV or Excel)')
            }
            name={each}
            type="file"
            required={false}
            hint={t('Up to {count, number} rows. You see a preview first.', { count: limits.rowsMax })}
            onChange={({ target }) => choose(each, target.files?.[0])}
          />
        ))
      ) : (
        <>
          <div className="card summary" tabIndex={-1} ref={focus}>
            <p className="name">{file.name}</p>
            <button type="button" onClick={() => setFile(undefined)}>
              {t('Choose another file')}
            </button>
          </div>
          <Review kind={kind} file={file} finish={finish} />
        </>
      )}
      {refusal !== '' && <ErrorMessage>{refusal}</ErrorMessage>}
    </>
  );
}

interface ReviewProps extends Pick<ImportRequest, 'kind' | 'file'> {
  readonly finish: (report: ImportReport) => void;
}

function Review({ kind, file, finish }: ReviewProps) {
  const [request, setRequest] = useState<ImportRequest>({
    kind,
    file,
    answers: {},
    completes_past: false,
    sends_reminders: false,
    agreed_namesakes: [],
  });
  // These two do not change the preview, so they do not upload the file again.
  const [sendsReminders, setSendsReminders] = useState(true);
  const [agreedKeys, setAgreedKeys] = useState<string[]>([]);
  const { report, failure, isLoading } = usePreview(request);
  const change = (choices: Partial<ImportRequest>): void => setRequest({ ...request, ...choices });
  const current = isLoading || failure !== '' ? undefined : report;

  const hasOpenQuestion = current?.questions.some(({ answer }) => answer === null);

  async function store(): Promise<void> {
    const choices = { sends_reminders: sendsReminders, agreed_namesakes: agreedKeys };
    const result = await transferApi.runImport({ ...request, ...choices });
    // The team or the services have changed since the preview, which now has a new question.
    if (result.outcome === null) change({});
    else finish(result);
  }

  return (
    <>
      {report && <ColumnChoices report={report} request={request} change={change} />}
      {report && <QuestionChoices report={report} request={request} change={change} />}
      {report && <UsualLengthChoice report={report} request={request} change={change} />}
      {kind === 'appointments' && report?.outcome && (
        <Checkbox
          checked={request.completes_past}
          onChange={({ target }) => change({ completes_past: target.checked })}
        >
          {t('Count past confirmed visits as completed, so that they are revenue')}
        </Checkbox>
      )}

      <h3>{t('Preview')}</h3>
      <p role="status">{isLoading ? t('Reading the file …') : t('Nothing is stored yet.')}</p>
      {current?.refusal && <ErrorMessage>{problemText(current.refusal)}</ErrorMessage>}
      {failure !== '' && <LoadFailureNotice retry={() => change({})}>{failure}</LoadFailureNotice>}
      {current?.outcome && (
        <>
          <Counts outcome={current.outcome} />
          <OutsideHours outcome={current.outcome} />
          <RejectedRows report={current} />
          <UnusedColumns columns={current.unused_columns} />
          <UnreadDetails details={current.outcome.unread_sample} />
          <Sample rows={current.outcome.sample} />
          <NamesakeChoices
            namesakes={current.outcome.namesakes}
            agreedKeys={agreedKeys}
            agree={setAgreedKeys}
          />
          {hasOpenQuestion && <ErrorMessage>{t('Answer the open question above.')}</ErrorMessage>}
          {!hasOpenQuestion && changesAnything(current.outcome) && (
            <Form send={store}>
              {kind === 'appointments' && (
                <div>
                  <Checkbox
                    checked={sendsReminders}
                    onChange={({ target }) => setSendsReminders(target.checked)}
                  >
                    {t('Remind customers of their upcoming visits')}
                  </Checkbox>
                  <small>
                    {t('Your old program may still send its own reminders. Turn them off there.')}
                  </small>
                </div>
              )}
              <p>
                {t('An import sends no mail, and cannot be undone.')} {t('Make a backup first.')}
              </p>
              <SubmitButton>{t('Import now')}</SubmitButton>
            </Form>
          )}
        </>
      )}
    </>
  );
}
