// Asks the command for the part of the cluster that the page shows.

const timeoutMilliseconds = 10000;

// The token stays in this page if the browser refuses storage.
let pageToken = "";

// adoptToken moves the token from the address to localStorage, where it outlives a reload.
// Unlike a cookie, that storage belongs to one port.
export function adoptToken() {
  const token = new URLSearchParams(location.hash.slice(1)).get("token");
  if (!token) {
    return;
  }
  pageToken = token;
  history.replaceState(null, "", location.pathname + location.search);
  try {
    localStorage.setItem("token", token);
  } catch {
    // A reload then needs the printed address again.
  }
}

function currentToken() {
  try {
    return localStorage.getItem("token") ?? pageToken;
  } catch {
    return pageToken;
  }
}

// fetchView returns the answer, or an object with a failure: "token", "stopped" or "query".
export async function fetchView(query) {
  try {
    const response = await fetch(`/api/view?${query}`, {
      headers: { Authorization: `Bearer ${encodeURIComponent(currentToken())}` },
      credentials: "omit",
      signal: AbortSignal.timeout(timeoutMilliseconds),
    });
    if (response.status === 401) {
      return { failure: "token" };
    }
    if (response.status === 400) {
      return { failure: "query", reason: await response.text() };
    }
    return await response.json();
  } catch {
    return { failure: "stopped" };
  }
}
