/** Puts a text on the clipboard. */
export function toClipboard(text: string): void {
  // Pages from disk may have no clipboard of their own.
  const byHand = () => {
    const area = document.createElement('textarea');
    area.value = text;
    document.body.append(area);
    area.select();
    document.execCommand('copy');
    area.remove();
  };
  if (navigator.clipboard === undefined) byHand();
  else navigator.clipboard.writeText(text).catch(byHand);
}
