import { type ReactNode, useState } from 'react';
import { t } from '../foundation/language.ts';
import { useAsyncAction } from '../foundation/use-attempt.ts';
import { ErrorMessage, FormField } from './form.tsx';
import { Modal } from './modal.tsx';

interface ActionButtonProps {
  readonly run: () => Promise<unknown>;
  readonly className?: string;
  readonly children: ReactNode;
}

/** A button that sends a request, and shows why it failed. */
export function ActionButton({ run, className, children }: ActionButtonProps) {
  const [problem, attempt] = useAsyncAction();
  return (
    <>
      {/* The second click of a double click would hit whichever button has replaced this one. */}
      <button type="button" className={className} onClick={({ detail }) => detail < 2 && attempt(run)}>
        {children}
      </button>
      {problem !== '' && <ErrorMessage>{problem}</ErrorMessage>}
    </>
  );
}

interface DialogButtonProps {
  readonly label: ReactNode;
  readonly title: string;
  readonly className?: string;
  readonly children: (close: () => void) => ReactNode;
}

export function DialogButton({ label, title, className, children }: DialogButtonProps) {
  const [isOpen, setOpen] = useState(false);
  const close = (): void => setOpen(false);
  return (
    <>
      <button type="button" className={className} onClick={() => setOpen(true)}>
        {label}
      </button>
      {isOpen && (
        <Modal title={title} close={close}>
          {children(close)}
        </Modal>
      )}
    </>
  );
}

interface ConfirmButtonProps extends ActionButtonProps {
  readonly label: string;
  /** The label of the button that goes ahead. */
  readonly yes: string;
}

/** A button that asks first. Its children explain what will happen. */
export function ConfirmButton({ label, yes, run, children }: ConfirmButtonProps) {
  return (
    <DialogButton label={label} title={t('{action}?', { action: label })} className="grave">
      {(close) => (
        <>
          <p>{children}</p>
          <div className="buttons">
            <button type="button" onClick={close}>
              {t('Go back')}
            </button>
            <ActionButton className="grave" run={() => run().then(close)}>
              {yes}
            </ActionButton>
          </div>
        </>
      )}
    </DialogButton>
  );
}

export function CopyField({ label, url }: { readonly label: string; readonly url: string }) {
  const [copied, setCopied] = useState('');
  return (
    <div className="copy">
      <FormField label={label} name="url" value={url} readOnly onFocus={({ target }) => target.select()} />
      {isSecureContext && (
        <button type="button" onClick={() => navigator.clipboard.writeText(url).then(() => setCopied(url))}>
          {copied === url ? t('Copied') : t('Copy')}
        </button>
      )}
    </div>
  );
}
