// Turns figures into short texts.

const units = ["B", "KiB", "MiB", "GiB", "TiB", "PiB", "EiB"];

export function number(value) {
  return Math.round(value).toLocaleString("en-US");
}

export function count(value, noun) {
  return `${number(value)} ${noun}${value === 1 ? "" : "s"}`;
}

export function bytes(value) {
  let unit = 0;
  while (value >= 1024 && unit < units.length - 1) {
    value /= 1024;
    unit++;
  }
  const digits = value < 100 && unit > 0 ? 1 : 0;
  return `${Number(value.toFixed(digits))} ${units[unit]}`;
}

export function latency(seconds) {
  if (seconds >= 1) {
    return `${seconds.toFixed(1)} s`;
  }
  return `${(seconds * 1000).toFixed(seconds < 0.01 ? 2 : 0)} ms`;
}

export function percent(part, whole) {
  return whole > 0 ? Math.round((100 * part) / whole) : 0;
}

function duration(milliseconds) {
  const seconds = Math.max(0, Math.floor(milliseconds / 1000));
  if (seconds < 60) {
    return `${seconds} s`;
  }
  if (seconds < 3600) {
    return `${Math.floor(seconds / 60)} min`;
  }
  if (seconds < 48 * 3600) {
    return `${Math.floor(seconds / 3600)} h`;
  }
  return `${Math.floor(seconds / 86400)} days`;
}

export function age(time) {
  return duration(Date.now() - Date.parse(time));
}

export function clock(time) {
  return new Date(time).toLocaleTimeString("en-GB");
}

export function rebuild({ percent, estimatedEnd }) {
  const left = Date.parse(estimatedEnd) - Date.now();
  return left > 0 ? `${percent}%, ends in ${duration(left)}` : `${percent}%`;
}
