"use strict";
const control = (id) => document.getElementById(id);
const entries = [...document.querySelectorAll(".entry")];
const texts = new Map(entries.map((entry) => [entry, entry.textContent.toLowerCase()]));
const choices = ["op", "kind", "namespace"];

function matches(entry) {
  const words = control("search").value.toLowerCase().split(/\s+/);
  return words.every((word) => texts.get(entry).includes(word)) &&
    choices.every((id) => ["", entry.dataset[id]].includes(control(id).value)) &&
    (!control("drift").checked || entry.dataset.drift === "true");
}

function filter() {
  for (const entry of entries) entry.hidden = !matches(entry);
  const objects = entries.filter((entry) => entry.id);
  control("shown").value = `${objects.filter((entry) => !entry.hidden).length} of ${objects.length} objects`;
}

// A link shows its object even if a filter has hidden it.
function showLinked() {
  const entry = entries.find((e) => e.id && e.id === decodeURIComponent(location.hash.slice(1)));
  if (!entry) return;
  if (entry.hidden) {
    for (const id of ["search", ...choices]) control(id).value = "";
    control("drift").checked = false;
    filter();
  }
  entry.open = true;
  entry.scrollIntoView();
}

document.querySelector("nav").addEventListener("input", filter);
control("fold").addEventListener("click", () => entries.forEach((entry) => (entry.open = false)));
control("unfold").addEventListener("click", () => entries.forEach((entry) => (entry.open = true)));
addEventListener("hashchange", showLinked);
filter();
showLinked();
