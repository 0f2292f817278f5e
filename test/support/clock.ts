/** A clock that each pause moves by a second. */
export function steppingClock() {
  const clock = {
    second: 0,
    now: () => clock.second * 1000,
    pause: () => Promise.resolve((clock.second += 1)),
  };
  return clock;
}
