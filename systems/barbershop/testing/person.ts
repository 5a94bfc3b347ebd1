import { expect } from 'vitest';

/** A person who presses every control with the keyboard. Set SCREENSHOTS to a folder for pictures. */
export function personAt(visitor, inspects) {
  const { page } = visitor;
  const scope = page.locator('dialog[open]:not(:has(dialog[open])), body:not(:has(dialog[open]))').last();
  const exactly = (name) => ({ name, exact: true });
  return {
    page,
    complaints: visitor.complaints,
    press: (name) => scope.getByRole('button', exactly(name)).first().press('Enter'),
    follow: (name) => scope.getByRole('link', exactly(name)).first().press('Enter'),
    tick: (name) => scope.getByLabel(name).first().press('Space'),
    choose: (name, option) => scope.getByLabel(name, { exact: true }).selectOption(option),
    sees: (text) => page.getByText(text).filter({ visible: true }).first().waitFor(),
    async submit(fields, button) {
      for (const [label, text] of Object.entries(fields))
        await scope.getByLabel(new RegExp(`^${label}`)).fill(text);
      await this.press(button);
    },
    async inspect(name, text, scheme = 'light') {
      await this.sees(text);
      if (!inspects) return;
      const own = page.viewportSize();
      expect.soft(await visitor.barriers(scheme), name).toEqual([]);
      for (const width of [390, 1280]) {
        await page.setViewportSize({ width, height: 844 });
        const overflows =
          "[...document.querySelectorAll('html, main, dialog')]" +
          '.some((box) => box.scrollWidth > box.clientWidth)';
        expect.soft(await page.evaluate(overflows), `${name} at ${width}`).toBe(false);
        if (process.env.SCREENSHOTS)
          await page.screenshot({ path: `${process.env.SCREENSHOTS}/${name}-${width}.png` });
      }
      await page.setViewportSize(own);
    },
  };
}
