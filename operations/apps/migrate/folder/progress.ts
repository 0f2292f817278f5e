export function sizeOf(bytes: number): string {
  const power = Math.min(Math.floor(Math.log10(Math.max(bytes, 1)) / 3), 4);
  const unit = ["bytes", "kB", "MB", "GB", "TB"][power] ?? "";
  return `${(Math.max(bytes, 0) / 1000 ** power).toFixed(power === 0 ? 0 : 1)} ${unit}`;
}

export const total = (items: readonly { readonly size: number }[]): number =>
  items.reduce((sum, { size }) => sum + size, 0);

/** Returns a function that counts bytes. It prints a line now and then, less often as time goes by. */
export function progressOf(tell: (line: string) => void, doing: string, all: number) {
  const began = Date.now();
  let [done, next] = [0, 2];
  return (bytes: number): void => {
    done += bytes;
    const seconds = (Date.now() - began) / 1000;
    if (bytes === 0 || (seconds < next && done < all)) return;
    next = seconds + Math.min(seconds, 30);
    const left = `, ${sizeOf(done / seconds)}/s, ${Math.ceil(((all / done - 1) * seconds) / 60)} min left`;
    const percent = Math.floor((100 * done) / all);
    tell(`${doing} ${sizeOf(done)} of ${sizeOf(all)} (${percent} %)${done < all ? left : ""}`);
  };
}
