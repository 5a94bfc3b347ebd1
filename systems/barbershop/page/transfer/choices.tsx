import { limits } from '../../contracts/files/limits.ts';
import {
  type ImportField,
  type ImportReport,
  type ImportRequest,
  importFields,
  type Question,
} from '../../contracts/transfer.ts';
import { SelectField } from '../controls/form.tsx';
import { t } from '../foundation/language.ts';
import { fieldLabels, optionText, questionText } from './labels.ts';

interface ChoicesProps {
  readonly report: ImportReport;
  readonly request: ImportRequest;
  readonly change: (choices: Partial<ImportRequest>) => void;
}

const headerRows = Array.from({ length: limits.headerRowMax }, (_, index) => index + 1);

export function ColumnChoices({ report, request, change }: ChoicesProps) {
  if (report.header_row === null && report.columns.length === 0) return null;

  const chosen = request.columns ?? report.columns.map(({ field }) => field ?? 'ignored');
  const fields = importFields[request.kind].map((field) => [field, t(fieldLabels[field])] as const);
  const filled = [...report.columns.entries()].filter(([, { example }]) => example !== '');
  return (
    <>
      <h3>{t('Columns')}</h3>
      {report.header_row !== null && (
        <SelectField
          label={t('The headings are in')}
          value={request.header_row ?? report.header_row}
          onChange={({ target }) => change({ header_row: Number(target.value), columns: undefined })}
          options={[[0, t('No row')], ...headerRows.map((row) => [row, t('Row {row}', { row })] as const)]}
        />
      )}
      <div className="pair">
        {filled.map(([index, { heading, example }]) => (
          <div key={index} className="summary">
            <SelectField
              label={heading || t('Column {column}', { column: index + 1 })}
              value={chosen[index]}
              onChange={({ target }) =>
                change({ columns: chosen.with(index, target.value as ImportField) })
              }
              options={[['ignored', t('Do not import')], ...fields]}
            />
            <small>{example}</small>
          </div>
        ))}
      </div>
    </>
  );
}

export function QuestionChoices({ report: { questions }, request: { answers }, change }: ChoicesProps) {
  if (questions.length === 0) return null;

  function choose({ id, topic }: Question, answer: string): void {
    // The choices for one sheet say nothing about another.
    if (topic === 'sheet') change({ answers: { [id]: answer }, columns: undefined, header_row: undefined });
    else change({ answers: { ...answers, [id]: answer } });
  }

  return (
    <>
      <h3>{t('Questions')}</h3>
      {questions.map((question) => {
        const answer = answers[question.id] ?? question.answer ?? '';
        const options = question.options.map((each) => [each.value, optionText(question, each)] as const);
        return (
          <SelectField
            key={question.id}
            label={questionText(question)}
            value={answer}
            aria-invalid={answer === '' || undefined}
            onChange={({ target }) => choose(question, target.value)}
            options={[['', t('Choose …')], ...options]}
          />
        );
      })}
    </>
  );
}

const usualLengthsMinutes = [10, 15, 20, 25, 30, 40, 45, 50, 60, 75, 90, 120];

export function UsualLengthChoice({ report, request, change }: ChoicesProps) {
  const isNeeded = report.outcome?.rejected.some(({ code }) => code === 'no_length');
  if (!isNeeded && request.usual_minutes === undefined) return null;

  const lengths = usualLengthsMinutes.map((minutes) => [minutes, t('{minutes} min', { minutes })] as const);
  return (
    <SelectField
      label={t('Usual length, for rows that have none')}
      value={request.usual_minutes ?? ''}
      onChange={({ target }) => change({ usual_minutes: Number(target.value) || undefined })}
      options={[['', t('Choose …')], ...lengths]}
    />
  );
}
