/** For reads whose failure has no cause that matters, such as that of a file which may be gone. `read` must not be async. */
export function tryOr<T, F = T>(read: () => T, fallback: F): T | F {
  try {
    return read();
  } catch {
    return fallback;
  }
}
