// A click on a number shows the command that walks it back to its videos, ready to be copied.
"use strict";
{
  const bar = document.createElement("div");
  bar.id = "explain";
  bar.hidden = true;
  bar.append(document.createElement("code"), document.createElement("button"));
  const [code, button] = bar.children;
  button.textContent = "Copy";
  button.onclick = () => {
    getSelection().selectAllChildren(code);
    if (navigator.clipboard) navigator.clipboard.writeText(code.textContent).catch(() => {});
  };
  document.body.append(bar);
  document.addEventListener("click", (event) => {
    const cell = event.target.closest("td[data-explain]");
    if (cell) code.textContent = cell.dataset.explain;
    bar.hidden = !cell && !bar.contains(event.target);
  });
}
