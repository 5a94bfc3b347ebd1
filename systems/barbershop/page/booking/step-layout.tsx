import type { ReactNode } from 'react';
import { translatable } from '../../languages/source.ts';
import { Icon } from '../controls/icons.tsx';
import { Link } from '../controls/link.tsx';
import { t } from '../foundation/language.ts';
import { useShop } from '../shop/shop.tsx';
import { PageHeading } from '../shop/title.tsx';
import { pathOfStep, type Step } from './steps.ts';
import { BookingSummary, type SummaryProps } from './summary.tsx';
import { reachableStepOf } from './wish.ts';

const labelledSteps: readonly { step: Step; label: string }[] = [
  { step: 'services', label: translatable('Services') },
  { step: 'barber', label: translatable('Barber') },
  { step: 'time', label: translatable('Time') },
  { step: 'details', label: translatable('Details') },
];

interface StepLayoutProps extends SummaryProps {
  /** The first step has the shop's front as its heading. */
  readonly title?: string;
  readonly besides?: ReactNode;
  readonly children: ReactNode;
}

export function StepLayout({ title, besides, children, ...summary }: StepLayoutProps) {
  const hasServices = useShop().services.length > 0;
  const position = labelledSteps.findIndex(({ step }) => step === summary.step);
  const previous = labelledSteps[position - 1]?.step;

  return (
    <div className="booking">
      <div className="step">
        <nav className="progress" aria-label={t('Steps')}>
          {labelledSteps.map(({ step, label }, index) => {
            const name = step === 'services' && !hasServices ? t('Shop') : t(label);
            const isCurrent = index === position;
            return isCurrent || reachableStepOf(step, summary.plan) !== step ? (
              <span key={step} aria-current={isCurrent ? 'step' : undefined}>
                {name}
              </span>
            ) : (
              <Link key={step} to={pathOfStep(step)}>
                {name}
              </Link>
            );
          })}
        </nav>
        {title && previous && (
          <div className="step-title">
            <Link className="round" to={pathOfStep(previous)} aria-label={t('Go back')}>
              <Icon name="previous" />
            </Link>
            <PageHeading>{title}</PageHeading>
          </div>
        )}
        {children}
      </div>
      <div className="beside">
        <BookingSummary {...summary} />
        {besides}
      </div>
    </div>
  );
}
