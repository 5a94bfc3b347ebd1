import { type ReactNode, useId, useLayoutEffect, useRef } from 'react';
import { closeOnBack } from '../foundation/dialog-history.ts';
import { t } from '../foundation/language.ts';

interface ModalProps {
  readonly title: string;
  readonly close: () => void;
  readonly children: ReactNode;
}

/**
 * A dialog that is open while it is rendered. Escape and Back close it. Afterwards the focus returns to where
 * it was.
 */
export function Modal({ title, close, children }: ModalProps) {
  const id = useId();
  const dialog = useRef<HTMLDialogElement>(null);
  useLayoutEffect(() => {
    const element = dialog.current;
    element?.showModal();
    // A phone's keyboard would cover the button of a form in which nothing has to be typed.
    if (element?.querySelector(':required')) element.querySelector<HTMLElement>('input, select')?.focus();
    return () => element?.close();
  }, []);
  useLayoutEffect(() => closeOnBack(() => dialog.current?.close()), []);

  return (
    <dialog
      ref={dialog}
      className="modal"
      aria-labelledby={id}
      onClose={({ target }) => target === dialog.current && close()}
    >
      <div className="heading">
        <h2 id={id}>{title}</h2>
        <button type="button" className="quiet" aria-label={t('Close')} onClick={close}>
          ×
        </button>
      </div>
      <div className="stack">{children}</div>
    </dialog>
  );
}
