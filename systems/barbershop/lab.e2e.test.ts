import { describe, expect, it } from 'vitest';
import { authenAtGateway } from './testing/authen-acceptance.ts';
import { chatAtGateway } from './testing/chat-acceptance.ts';
import { refusalsAtGateway } from './testing/refusal-acceptance.ts';
import { serversAcceptance } from './testing/servers-acceptance.ts';
import { openStage } from './testing/stage.ts';

describe('the barbershop in a lab, where people are who they say they are', () => {
  const stage = openStage({ isLab: true });

  authenAtGateway(stage);
  chatAtGateway(stage);
  serversAcceptance(stage);

  it('warns that everybody may do everything', () => {
    for (const service of ['registry', 'authen', 'chat'])
      expect(stage().shop.log).toMatch(new RegExp(`WARN service=${service} .*AUTH=lab: EVERYBODY `));
  });

  refusalsAtGateway(stage);
});
