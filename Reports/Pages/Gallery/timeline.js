// The strip under a video of the gallery: its motion or a metric over time, its events, and where it is playing.
// A click or an arrow key shows that moment in all videos of the sample.
"use strict";

function makeTimeline(timeline, line, title, video) {
  function shape(name, attributes) {
    const made = document.createElementNS("http://www.w3.org/2000/svg", name);
    for (const [key, value] of Object.entries(attributes)) made.setAttribute(key, value);
    return made;
  }

  const frames = timeline.frames;
  const height = 29;
  const strip = shape("svg", { class: "timeline", viewBox: `0 0 ${frames} ${height}`, preserveAspectRatio: "none" });
  const events = timeline.events || [];
  for (const event of events) {
    const width = Math.max(event.last - event.frame + 1, frames / 100);
    strip.append(shape("rect", { class: "event", x: Math.min(event.frame, frames - width), y: 0, width, height }));
  }
  if (line) {
    const step = (line.last - line.first) / (line.heights.length - 1);
    const points = [...line.heights].map((letter, place) =>
      `${line.first + 0.5 + place * step},${height - 2 - (letter.charCodeAt(0) - "a".charCodeAt(0))}`);
    strip.append(shape("polyline", { points: points.join(" ") }));
  }
  const caption = document.createElement("div");
  caption.className = "position";
  caption.textContent = line ? title : "";
  const box = document.createElement("div");
  box.append(strip, caption);

  // Browsers cannot seek in animated images.
  const canSeek = video instanceof HTMLVideoElement;
  // A file may play at another rate than it was scored with.
  const duration = (player) => (player.duration > 0 && isFinite(player.duration) ? player.duration : frames / timeline.rate);
  const current = () => Math.min(frames - 1, Math.floor(video.currentTime / duration(video) * frames));

  function seek(frame) {
    const middle = Math.max(0, Math.min(frames - 1, frame)) + 0.5;
    const row = video.closest(".row");
    for (const player of row ? row.querySelectorAll("video") : []) {
      player.pause();
      player.dataset.held = "true";
      player.currentTime = middle / frames * duration(video);
    }
  }

  for (const event of events.slice(0, 4)) {
    const button = document.createElement("button");
    button.type = "button";
    button.className = "event";
    button.textContent = event.text;
    button.disabled = !canSeek;
    button.addEventListener("click", () => seek(event.frame));
    box.append(button);
  }
  if (events.length > 4) box.append(Object.assign(caption.cloneNode(), { textContent: `and ${events.length - 4} more events` }));
  if (!canSeek) return box;

  const cursor = shape("line", { x1: 0, x2: 0, y1: 0, y2: height });
  strip.append(cursor);
  const roles = { role: "slider", tabindex: 0, "aria-label": "Frame", "aria-valuemin": 0, "aria-valuemax": frames - 1, "aria-valuenow": 0 };
  for (const [key, value] of Object.entries(roles)) strip.setAttribute(key, value);
  strip.addEventListener("click", (event) => {
    const bounds = strip.getBoundingClientRect();
    seek(Math.floor((event.clientX - bounds.left) / bounds.width * frames));
  });
  strip.addEventListener("keydown", (event) => {
    const step = { ArrowLeft: -1, ArrowRight: 1 }[event.key];
    if (!step) return;
    event.preventDefault();
    seek(current() + step);
  });
  video.addEventListener("timeupdate", () => {
    const frame = current();
    cursor.setAttribute("transform", `translate(${frame + 0.5})`);
    strip.setAttribute("aria-valuenow", frame);
    caption.textContent = `Frame ${frame}` + (line ? ` · ${title}` : "");
  });
  return box;
}
