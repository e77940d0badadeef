"""Compares two commits of a repository on the Hugging Face Hub by the files that are loaded from them."""

from __future__ import annotations

import hashlib
from collections.abc import Callable, Collection
from dataclasses import dataclass
from pathlib import Path


@dataclass(frozen=True)
class Snapshot:
    repository: str
    #: Its folder in the Hub's cache, which is named after the commit.
    folder: Path

    @property
    def commit(self) -> str:
        return self.folder.name

    def changes_since(self, commit: str, loaded: Callable[[Collection[str]], set[str]]) -> list[str]:
        """`loaded` chooses among the names of a commit's files."""
        if commit == self.commit:
            return []
        try:
            old, new = self.listed(commit), self.listed(self.commit)
        except Exception:  # noqa: BLE001 (offline, or a commit that the Hub has dropped; the classes depend on the client)
            old, new = self._cached(commit), self._cached(self.commit)
        return [f"{self.repository}/{name}" for name in sorted(loaded(old) | loaded(new)) if old.get(name) != new.get(name)]

    def listed(self, commit: str) -> dict[str, str]:
        import huggingface_hub

        entries = huggingface_hub.list_repo_tree(self.repository, revision=commit, recursive=True)
        return {entry.path: entry.blob_id for entry in entries if hasattr(entry, "blob_id")}

    def _cached(self, commit: str) -> dict[str, str]:
        folder = self.folder.with_name(commit)
        return {str(path.relative_to(folder)): _contents(path) for path in folder.rglob("*") if path.is_file()}


def _contents(path: Path) -> str:
    """The cache links to files that are named by their hashes, where the file system has links."""
    if path.is_symlink():
        return path.resolve().name
    digest = hashlib.sha256()
    with path.open("rb") as file:
        while block := file.read(1 << 20):
            digest.update(block)
    return digest.hexdigest()
