/** Runs in the browser: navigates, and returns the milliseconds until the view's data is painted. */
export async function showView(hash) {
  const start = performance.now();
  history.pushState(null, "", hash);
  dispatchEvent(new Event("hashchange"));
  do await new Promise(requestAnimationFrame);
  while (document.querySelector("main")?.ariaBusy === "true");
  await new Promise((resolve) => setTimeout(resolve));
  return performance.now() - start;
}
