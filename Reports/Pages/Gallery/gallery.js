(() => {
  "use strict";
  const data = JSON.parse(document.getElementById("gallery-data").textContent);
  const list = document.getElementById("gallery-list");
  const count = document.getElementById("gallery-count");
  const controls = document.getElementById("gallery-controls");
  const lost = document.createElement("p");
  lost.hidden = true;
  lost.className = "notice";
  lost.textContent = "Some videos were not found." +
    (data.bundle ? " To copy the report together with its videos, run: " + data.bundle : "");
  count.after(lost);
  // The videos of the first page start together, and again whenever the first one loops.
  const tiles = [...document.querySelectorAll(".tiles video")];
  const restart = () => tiles.slice(1).filter((video) => video.duration === tiles[0].duration)
    .forEach((video) => { video.currentTime = tiles[0].currentTime; });
  tiles[0]?.addEventListener("seeked", restart);
  for (const video of tiles) video.addEventListener("loadeddata", restart);
  const state = { category: "", metric: "", system: data.comparable.length > 1 ? "" : "0", order: "", event: "", seed: "", text: "", plays: true };

  function element(name, text, className) {
    const made = document.createElement(name);
    if (text !== undefined) made.textContent = text;
    if (className) made.className = className;
    return made;
  }

  function choice(title, key, options) {
    const label = element("label", title);
    const select = element("select");
    select.id = "gallery-" + key;
    for (const [value, text] of options) {
      const option = element("option", text);
      option.value = value;
      select.append(option);
    }
    select.addEventListener("change", () => { state[key] = select.value; show(); });
    label.append(select);
    controls.append(label);
  }

  const seeds = [...new Set(data.items.flatMap((item) => item.clips.map((clip) => clip.seed)))]
    .filter((seed) => seed !== undefined && seed !== null)
    .sort((a, b) => a.length - b.length || (a < b ? -1 : 1));

  const hasInputs = data.items.some((item) => item.input);
  const hasCategories = data.categories.length > 1;

  const known = (value) => value !== null && value !== undefined;
  const hasBaselines = data.systems.some((system) => known(system.baseline));
  const eventsOf = (clip) => (clip.timeline && clip.timeline.events) || [];
  const allClips = data.items.flatMap((item) => item.clips);

  function eventChoices() {
    const counts = new Map();
    for (const clip of allClips) {
      for (const kind of new Set(eventsOf(clip).map((event) => event.kind))) counts.set(kind, (counts.get(kind) || 0) + 1);
    }
    const affected = allClips.filter((clip) => eventsOf(clip).length).length;
    const kinds = [...counts].sort().map(([kind, videos]) => [kind, `${kind.replace("_", " ")} (${videos})`]);
    return [["", "all videos"], ["any", `any event (${affected})`], ...kinds];
  }

  function buildControls() {
    if (hasCategories) choice("Category", "category", [["", "all categories"], ...data.categories.map((name, place) => [String(place), name])]);
    choice("Sort by", "metric", [["", "test set order"], ...data.metrics.map((metric, place) => [String(place), metric.title])]);
    // A mean over systems holds only those that compare with each other.
    const mean = data.comparable.length === data.systems.length ? "mean of all models" : "mean of the ranked models";
    choice("of", "system", [...(data.comparable.length > 1 ? [["", mean]] : []), ...data.systems.map((system, place) => [String(place), system.title])]);
    const differences = hasBaselines ? [["loss", "difference: largest loss first"], ["gain", "difference: largest gain first"]] : [];
    choice("Order", "order", [["", "best first"], ["worst", "worst first"], ["up", "lowest first"], ["down", "highest first"], ...differences]);
    if (allClips.some((clip) => clip.timeline && clip.timeline.events)) choice("Events", "event", eventChoices());
    if (seeds.length > 1) choice("Seed", "seed", [["", "all"], ...seeds.map((seed) => [seed, seed])]);
    const label = element("label", "Find");
    const input = element("input");
    input.type = "search";
    input.placeholder = "sample or prompt";
    input.id = "gallery-text";
    input.addEventListener("input", () => { state.text = input.value.toLowerCase(); show(); });
    label.append(input);
    const play = element("button", "Pause all");
    play.type = "button";
    play.addEventListener("click", () => {
      state.plays = !state.plays;
      play.textContent = state.plays ? "Pause all" : "Play all";
      for (const video of list.querySelectorAll("video")) {
        delete video.dataset.held;
        state.plays ? start(video) : video.pause();
      }
    });
    controls.append(label, play);
    controls.hidden = false;
  }

  // A browser may refuse to play; the first frame stays.
  function start(video) { const started = video.play(); if (started) started.catch(() => {}); }

  function clipsOf(item) {
    return item.clips.filter((clip) => state.seed === "" || clip.seed === undefined || clip.seed === null || clip.seed === state.seed);
  }

  const sortsByDifference = () => state.order === "loss" || state.order === "gain";

  // A video's value minus that of the baseline's video of the same sample and seed.
  function difference(item, clip, place) {
    const others = item.clips.filter((other) => other.system === data.systems[clip.system].baseline);
    const other = others.find((other) => other.seed === clip.seed) || others.find((other) => !known(other.seed) || !known(clip.seed));
    return other && known(other.values[place]) && known(clip.values[place]) ? clip.values[place] - other.values[place] : null;
  }

  // The largest loss or gain among a sample's videos. Without a chosen metric, each video counts with the one in which it does worst.
  function lossOf(item) {
    const place = Number(state.metric);
    const losses = clipsOf(item)
      .filter((clip) => state.system === "" || clip.system === Number(state.system))
      .map((clip) => {
        if (state.metric === "") return clip.loss;
        const change = difference(item, clip, place);
        return known(change) && data.metrics[place].higher !== false ? -change : change;
      })
      .filter(known);
    if (!losses.length) return null;
    return state.order === "loss" ? Math.max(...losses) : Math.min(...losses);
  }

  function hasEvent(item) {
    return clipsOf(item).some((clip) => eventsOf(clip).some((event) => state.event === "any" || event.kind === state.event));
  }

  function valueOf(item) {
    if (sortsByDifference()) return lossOf(item);
    const place = Number(state.metric);
    const values = clipsOf(item)
      .filter((clip) => state.system === "" ? data.comparable.includes(clip.system) : clip.system === Number(state.system))
      .map((clip) => clip.values[place])
      .filter((value) => value !== null && value !== undefined);
    return values.length ? values.reduce((sum, value) => sum + value, 0) / values.length : null;
  }

  function falls() {
    if (state.order === "up" || state.order === "gain") return false;
    if (state.order === "down" || state.order === "loss") return true;
    const higher = data.metrics[Number(state.metric)].higher !== false;
    return state.order === "worst" ? !higher : higher;
  }

  function chosen() {
    const items = data.items.filter((item) =>
      (state.category === "" || item.category === Number(state.category)) &&
      (state.event === "" || hasEvent(item)) &&
      (state.text === "" || (item.sample + " " + (item.prompt || "")).toLowerCase().includes(state.text)));
    if (state.metric === "" && !sortsByDifference()) return items;
    const sign = falls() ? -1 : 1;
    const keyed = items.map((item, place) => ({ item, place, value: valueOf(item) }));
    keyed.sort((a, b) => {
      if (a.value === null || b.value === null) {
        return (a.value === null) - (b.value === null) || a.place - b.place;
      }
      return sign * (a.value - b.value) || a.place - b.place;
    });
    return keyed.map((entry) => entry.item);
  }

  // A few scores under each video, all of them on demand.
  const shownScores = 3;

  function scores(item, clip) {
    const places = data.metrics.map((_, place) => place);
    const sorted = state.metric === "" ? [] : [Number(state.metric)];
    const first = [...new Set([...sorted, ...places])].slice(0, shownScores);
    const rest = places.filter((place) => !first.includes(place));
    const box = element("div");
    const facts = table(clip, first);
    const change = sorted.length ? difference(item, clip, sorted[0]) : null;
    if (known(change)) {
      const metric = data.metrics[sorted[0]];
      const baseline = data.systems[data.systems[clip.system].baseline].title;
      const text = (change > 0 ? "+" : "") + (change * metric.scale).toFixed(metric.decimals);
      facts.children[1].after(element("dt", "against " + baseline), element("dd", text, "difference"));
    }
    box.append(facts);
    if (rest.length) {
      const more = element("details");
      more.append(element("summary", rest.length + " more"), table(clip, rest));
      box.append(more);
    }
    return box;
  }

  function table(clip, places) {
    const facts = element("dl");
    for (const place of places) {
      const metric = data.metrics[place];
      const value = clip.values[place];
      const marked = state.metric === String(place) ? "sorted" : "";
      const name = element("dt", metric.title, marked);
      facts.append(name, element("dd", known(value) ? (value * metric.scale).toFixed(metric.decimals) + clip.marks[place] : "–", marked));
    }
    return facts;
  }

  function figure(title) {
    const box = element("div", undefined, "clip");
    const name = element("div", title, "title");
    name.title = title;
    box.append(name);
    return box;
  }

  function fill(node, item) {
    const heading = element("h4", item.sample + " ");
    if (hasCategories) heading.append(element("span", data.categories[item.category]));
    node.append(heading);
    if (item.prompt) node.append(element("p", item.prompt));
    const row = element("div", undefined, "row");
    const input = figure("Input");
    if (item.input) {
      const image = element("img");
      image.loading = "lazy";
      image.alt = "input image of " + item.sample;
      image.src = item.input;
      input.append(image);
    } else {
      input.append(element("div", "no input image", "none"));
    }
    if (hasInputs) row.append(input);
    for (const clip of clipsOf(item)) {
      const system = data.systems[clip.system].title;
      const box = figure(seeds.length > 1 && clip.seed ? system + ", seed " + clip.seed : system);
      const isPicture = /\.(gif|webp|a?png)$/i.test(clip.path);
      const video = element(isPicture ? "img" : "video");
      Object.assign(video, isPicture ? { alt: system + ", " + item.sample }
        : { muted: true, loop: true, playsInline: true, controls: true, preload: "metadata" });
      video.addEventListener("error", () => {
        const link = element("a", "not found, or not playable here: " + clip.path);
        lost.hidden = false;
        link.href = clip.path;
        const note = element("div", undefined, "none");
        note.append(link);
        video.replaceWith(note);
      });
      video.src = clip.path;
      box.append(video);
      if (clip.timeline) {
        const line = state.metric === "" ? null : clip.timeline.lines[Number(state.metric)];
        const title = line ? data.metrics[Number(state.metric)].line : "Motion";
        box.append(makeTimeline(clip.timeline, line || clip.timeline.motion, title, video));
      }
      box.append(scores(item, clip));
      row.append(box);
    }
    node.append(row);
  }

  const watcher = new IntersectionObserver((entries) => {
    for (const entry of entries) {
      const node = entry.target;
      if (entry.isIntersecting && !node.firstChild) fill(node, node.item);
      for (const video of node.querySelectorAll("video")) {
        entry.isIntersecting && state.plays && !video.dataset.held ? start(video) : video.pause();
      }
    }
  }, { rootMargin: "300px" });

  function show() {
    watcher.disconnect();
    list.replaceChildren();
    const items = chosen();
    const shown = document.createDocumentFragment();
    for (const item of items) {
      const node = element("section", undefined, "item");
      node.item = item;
      shown.append(node);
    }
    list.append(shown);
    for (const node of list.children) watcher.observe(node);
    count.textContent = items.length + " of " + data.items.length + " samples; videos load when they come into view.";
  }

  buildControls();
  show();
})();
