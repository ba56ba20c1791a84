// The client of /api/v1. The token is kept per browser tab and sent as a header, so there are no cookies.
/** @import { Query } from "./url.js" */
import { withQuery } from "./url.js";

const TOKEN = "rotamq.token";
const READ_TIMEOUT_MILLIS = 15_000;

let admin = false;
/** @type {Api.Document["components"]["schemas"]} */
let schemas = {};
/** @type {Api.StreamOption[]} */
let streamOptions = [];
let unauthorized = () => {};

export class ApiError extends Error {
  /**
   * @param {number} status 0 without a response @param {string} detail
   * @param {Api.Forecast} [forecast] what the request would have destroyed
   */
  constructor(status, detail, forecast) {
    super(detail);
    this.status = status;
    this.forecast = forecast;
  }
}

/**
 * @template T
 * @param {"GET" | "POST" | "PATCH" | "DELETE"} method
 * @param {string} path
 * @param {{ query?: Query, body?: object, signal?: AbortSignal }} [options]
 * @returns {Promise<T>}
 */
export async function request(method, path, { query, body, signal } = {}) {
  const limited = signal && AbortSignal.any([signal, AbortSignal.timeout(READ_TIMEOUT_MILLIS)]);
  return (await send(method, withQuery(path, query), body, limited)).json();
}

/**
 * Posts a request whose response is JSON lines without an end.
 * @template T
 * @param {string} path @param {object} body @param {AbortSignal} signal
 * @returns {Promise<AsyncIterable<T>>}
 */
export async function openLines(path, body, signal) {
  const response = await send("POST", path, body, signal);
  return parseLines((response.body ?? new ReadableStream()).pipeThrough(new TextDecoderStream()).getReader());
}

/** @param {ReadableStreamDefaultReader<string>} reader */
async function* parseLines(reader) {
  let rest = "";
  for (let chunk = await reader.read(); !chunk.done; chunk = await reader.read()) {
    const lines = (rest + chunk.value).split("\n");
    rest = lines.pop() ?? "";
    for (const line of lines) if (line) yield JSON.parse(line);
  }
}

/** @param {string} method @param {string} path @param {object} [body] @param {AbortSignal} [signal] */
async function send(method, path, body, signal) {
  const token = sessionStorage.getItem(TOKEN);
  const response = await fetch(`api/v1${path}`, {
    method,
    headers: {
      ...(token && { Authorization: `Bearer ${token}` }),
      ...(body && { "Content-Type": "application/json" }),
    },
    body: body && JSON.stringify(body),
    cache: "no-store",
    signal,
  }).catch(() => {
    throw new ApiError(0, "The broker does not respond.");
  });
  if (response.ok) return response;
  if (response.status === 401) {
    sessionStorage.removeItem(TOKEN);
    unauthorized();
  }
  const problem = await response.json().catch(() => ({}));
  throw new ApiError(
    response.status,
    problem.detail ?? problem.error ?? `HTTP ${response.status} ${response.statusText}`,
    problem.confirm && problem,
  );
}

/** @param {string} [token] replaces the stored one */
export async function authenticate(token) {
  if (token) sessionStorage.setItem(TOKEN, token);
  try {
    return await loadSession();
  } catch (error) {
    if (!(error instanceof ApiError && error.status === 403 && sessionStorage.getItem(TOKEN))) throw error;
    // Kept, it would fail again at every reload.
    sessionStorage.removeItem(TOKEN);
    throw new ApiError(401, "This token may only publish. The dashboard needs one of a viewer or an admin.");
  }
}

async function loadSession() {
  /** @type {Api.User} */
  const user = await request("GET", "/whoami");
  admin = user.role === "admin";
  /** @type {[Api.Document, { options: Api.StreamOption[] }]} */
  const [api, streams] = await Promise.all([request("GET", "/openapi.json"), request("GET", "/stream-options")]);
  schemas = api.components.schemas;
  streamOptions = streams.options;
  return user;
}

/** @param {string} name of a schema in the API's document */
export function schemaProperties(name) {
  return schemas[name].properties;
}

export function declaredStreamOptions() {
  return streamOptions;
}

export function logOut() {
  sessionStorage.removeItem(TOKEN);
  location.reload();
}

/** Only decides which controls are enabled; the broker enforces roles. */
export function isAdmin() {
  return admin;
}

/** @param {() => void} listener */
export function onUnauthorized(listener) {
  unauthorized = listener;
}

/** @param {unknown} error */
export function describeError(error) {
  return error instanceof Error ? error.message : String(error);
}

/**
 * For `catch`, where a 404 is an ordinary answer.
 * @param {unknown} error
 */
export function nullIfMissing(error) {
  if (error instanceof ApiError && error.status === 404) return null;
  throw error;
}
