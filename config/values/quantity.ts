const mebibytes: Readonly<Record<string, number>> = {
  Ki: 2 ** -10,
  Mi: 1,
  Gi: 2 ** 10,
  Ti: 2 ** 20,
  Pi: 2 ** 30,
  k: 1e3 / 2 ** 20,
  M: 1e6 / 2 ** 20,
  G: 1e9 / 2 ** 20,
  T: 1e12 / 2 ** 20,
  "": 2 ** -20,
};

export function mebibytesOf(quantity: string): number {
  const [, figure = "0", unit = ""] = /^([\d.]+)([A-Za-z]*)$/.exec(quantity) ?? [];
  return Number(figure) * (mebibytes[unit] ?? 0);
}

/** Converts an amount of CPU such as `250m` or `2` to millicores. */
export const millicoresOf = (cpu: string): number =>
  (parseFloat(cpu) || 0) * (cpu.endsWith("m") ? 1 : 1000);
