interface Closable {
  close(): void;
}

/** Runs the first requests of a connection, such as its login. Closes the connection if they fail or `signal` aborts. */
export async function finishOpening<C extends Closable, T>(
  connection: C,
  signal: AbortSignal,
  use: (connection: C) => Promise<T>,
): Promise<T> {
  const close = (): void => connection.close();
  signal.addEventListener('abort', close);
  try {
    signal.throwIfAborted();
    return await use(connection);
  } catch (error) {
    close();
    throw error;
  } finally {
    signal.removeEventListener('abort', close);
  }
}

/** Like `finishOpening`, but also closes the connection after a success. */
export const useAndClose: typeof finishOpening = async (connection, signal, use) => {
  const result = await finishOpening(connection, signal, use);
  connection.close();
  return result;
};
