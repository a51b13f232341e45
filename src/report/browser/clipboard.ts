/** Copies text to the clipboard. */
export function toClipboard(text: string): void {
  // This fallback is needed because the Clipboard API may be unavailable to pages opened from disk.
  const copyWithTextarea = () => {
    const area = document.createElement('textarea');
    area.value = text;
    document.body.append(area);
    area.select();
    document.execCommand('copy');
    area.remove();
  };
  if (navigator.clipboard === undefined) copyWithTextarea();
  else navigator.clipboard.writeText(text).catch(copyWithTextarea);
}
