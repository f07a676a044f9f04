/** Turns the options of each question into buttons. A choice shows in the later screens that tell the answer. */
export function connectPredictions(lesson: HTMLElement, onChoice: () => void): void {
  for (const screen of lesson.querySelectorAll<HTMLElement>('[data-question]:not(:has(.right))')) {
    const selector = `[data-question="${screen.dataset['question']!}"] .question > ol`;
    for (const [choice, option] of screen.querySelectorAll('.question > ol > li').entries()) {
      const button = Object.assign(document.createElement('button'), { value: 'abcd'[choice] });
      button.append(...option.childNodes);
      option.append(button);
      button.addEventListener('click', () => {
        for (const list of lesson.querySelectorAll(selector)) markChoice(list, choice);
        button.blur();
        onChoice();
      });
    }
  }
}

function markChoice(list: Element, choice: number): void {
  const option = list.children[choice]!;
  const button = option.querySelector('button');
  const tone = option.matches('.right') ? 'good' : 'warn';
  const badge = {
    className: `badge yours ${button === null ? tone : 'plain'}`,
    textContent: 'your prediction',
  };
  list.querySelector('.yours')?.remove();
  (button ?? option).append(Object.assign(document.createElement('span'), badge));
}
