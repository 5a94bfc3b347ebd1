import { type FormEvent, type KeyboardEvent, useState } from 'react';
import { ErrorMessage } from '../controls/form.tsx';
import { t } from '../foundation/language.ts';
import { limits } from '../foundation/limits.ts';
import type { Conversation } from './conversation.ts';

interface ComposerProps {
  readonly conversation: Conversation;
  readonly name: string;
}

export function MessageComposer({ conversation, name }: ComposerProps) {
  const [text, setText] = useState('');
  const isTooLong = text.trim().length > limits.messageLengthMax;
  const send = (event: FormEvent): void => {
    event.preventDefault();
    if (text.trim() === '' || isTooLong) return;
    conversation.say(text.trim());
    setText('');
  };
  const onKeyDown = (event: KeyboardEvent): void => {
    // Enter does not send on a touch keyboard, where it is the only way to insert a line break. On other
    // keyboards it does not send while it confirms IME input.
    const isTouch = matchMedia('(pointer: coarse)').matches;
    if (event.key !== 'Enter' || event.shiftKey || event.nativeEvent.isComposing || isTouch) return;
    send(event);
  };
  return (
    <form className="composer" onSubmit={send}>
      {isTooLong && (
        <ErrorMessage>
          {t('This message has {count} characters. Shorten it to {max} to send it.', {
            count: text.trim().length,
            max: limits.messageLengthMax,
          })}
        </ErrorMessage>
      )}
      <textarea
        aria-label={t('Message to {name}', { name })}
        placeholder={t('Write a message')}
        rows={1}
        aria-invalid={isTooLong || undefined}
        enterKeyHint="enter"
        value={text}
        onKeyDown={onKeyDown}
        onChange={({ target }) => {
          setText(target.value);
          conversation.notifyTyping();
        }}
      />
      <button type="submit" className="main">
        {t('Send')}
      </button>
    </form>
  );
}
