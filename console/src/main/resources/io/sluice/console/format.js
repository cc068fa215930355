// Numbers, sizes and times as people read them.

const whole = new Intl.NumberFormat("en", { maximumFractionDigits: 0 });
const short = new Intl.NumberFormat("en", { maximumFractionDigits: 1 });
const MINUTE = { hour: "2-digit", minute: "2-digit", hourCycle: "h23", timeZoneName: "short" };
const minute = new Intl.DateTimeFormat("en", MINUTE);
const clock = new Intl.DateTimeFormat("en", { ...MINUTE, second: "2-digit" });
const date = new Intl.DateTimeFormat("en", { ...MINUTE, year: "numeric", month: "short", day: "numeric" });

/** The browser's time zone, such as Europe/Berlin. */
export const ZONE = clock.resolvedOptions().timeZone;

/** 21,200; 1.9 M */
export function count(value) {
  if (value === undefined || value === null) return "–";
  if (value >= 999_950) return `${short.format(value / 1e6)} M`;
  return value > 0 && value < 10 && !Number.isInteger(value) ? short.format(value) : whole.format(value);
}

/** 1 message; 21,200 messages */
export const several = (value, noun) => `${count(value)} ${noun}${value === 1 ? "" : "s"}`;

/** 5.9 MB */
export function bytes(value) {
  if (value === undefined || value === null) return "–";
  const units = ["B", "kB", "MB", "GB", "TB", "PB"];
  let size = value;
  let unit = 0;
  while (size >= 999.5 && unit < units.length - 1) {
    size /= 1000;
    unit++;
  }
  return `${unit === 0 ? whole.format(size) : short.format(size)} ${units[unit]}`;
}

/** 38 ms, 2.5 s, 14 min, 3 h, 2 d */
export function duration(ms) {
  if (ms === undefined || ms === null) return "–";
  if (ms < 1_000) return `${ms > 0 && ms < 10 ? short.format(ms) : whole.format(ms)} ms`;
  if (ms < 60_000) return `${short.format(ms / 1_000)} s`;
  if (ms < 3_600_000) return `${whole.format(ms / 60_000)} min`;
  if (ms < 86_400_000) return `${short.format(ms / 3_600_000)} h`;
  return `${short.format(ms / 86_400_000)} d`;
}

/** A duration without rounding: 90 min, 36 h, 1,500 ms */
export function interval(ms) {
  const units = [[86_400_000, "d"], [3_600_000, "h"], [60_000, "min"], [1_000, "s"], [1, "ms"]];
  const [size, unit] = units.find(([each]) => ms % each === 0);
  return `${whole.format(ms / size)} ${unit}`;
}

export function percent(share) {
  return share > 0 && share < 0.01 ? "<1 %" : `${whole.format(share * 100)} %`;
}

/** The time of day today, else with its date. It is in the browser's time zone, and names that zone. */
export function time(iso) {
  const then = new Date(iso);
  return (then.toDateString() === new Date(Date.now()).toDateString() ? clock : date).format(then);
}

/** A time of day with its zone in a second line, for the axis of a chart. */
export const tick = (ms) => (ms % 60_000 === 0 ? minute : clock).format(ms).replace(/\s/, "\n");

/** The value of a limit, in its own unit. */
export function limit(name, value) {
  if (value === undefined || value === "unlimited") return "unlimited";
  const amount = typeof value === "object" ? value.rate : value;
  const size = name.toLowerCase().includes("bytes") ? bytes(amount) : count(amount);
  return typeof value === "object" ? `${size}/s` : size;
}
