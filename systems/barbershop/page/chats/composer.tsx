import { type FormEvent, type KeyboardEvent, useState } from 'react';
import { t } from '../foundation/language.ts';
import { limits } from '../foundation/limits.ts';
import type { Conversation } from './conversation.ts';

interface ComposerProps {
  readonly conversation: Conversation;
  readonly name: string;
}

export function MessageComposer({ conversation, name }: ComposerProps) {
  const [text, setText] = useState('');
  const send = (event: FormEvent): void => {
    event.preventDefault();
    if (text.trim() === '') return;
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
      <textarea
        aria-label={t('Message to {name}', { name })}
        placeholder={t('Write a message')}
        rows={1}
        maxLength={limits.messageLengthMax}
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
