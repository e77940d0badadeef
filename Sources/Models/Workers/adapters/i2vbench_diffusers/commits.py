"""Identifies the files of a commit on the Hugging Face Hub, without downloading its weights."""

from __future__ import annotations

import re
from collections.abc import Callable, Collection
from dataclasses import dataclass
from functools import cached_property
from pathlib import Path


@dataclass(frozen=True)
class Snapshot:
    repository: str
    #: Its folder in the Hub's cache, which is named after the commit.
    folder: Path

    @property
    def commit(self) -> str:
        return self.folder.name

    def at(self, commit: str) -> Snapshot:
        return self if commit == self.commit else Snapshot(self.repository, self.folder.with_name(commit))

    @cached_property
    def listing(self) -> dict[str, str | None] | None:
        """The names of its files, with the SHA-256 that the Hub has for large ones. None if the Hub does not answer."""
        import huggingface_hub

        try:
            entries = list(huggingface_hub.list_repo_tree(self.repository, revision=self.commit, recursive=True))
        except Exception:  # noqa: BLE001 (offline, or a commit that the Hub has dropped; the classes depend on the client)
            return None
        return {entry.path: entry.lfs.sha256 if entry.lfs else None for entry in entries if hasattr(entry, "lfs")}

    @property
    def names(self) -> list[str]:
        """Without the Hub, only those in the cache."""
        if self.listing is not None:
            return list(self.listing)
        return [str(path.relative_to(self.folder)) for path in self.folder.rglob("*") if path.is_file()]

    def contents(self, loaded: Callable[[Collection[str]], set[str]]) -> dict[str, str]:
        """The SHA-256 of each file that `loaded` chooses, or else its path, for i2vbench to hash."""
        names = self.names
        return {f"{self.repository}/{name}": self._contents(name) for name in sorted(loaded(names).intersection(names))}

    def _contents(self, name: str) -> str:
        import huggingface_hub

        path = self.folder / name
        sha256 = (self.listing or {}).get(name)
        # Weights that the cache has from another commit are only linked. That keeps the model usable offline.
        if not path.exists() and (not sha256 or (self.folder.parents[1] / "blobs" / sha256).exists()):
            huggingface_hub.hf_hub_download(self.repository, name, revision=self.commit)
        # The cache names large files by their SHA-256, where the file system has links.
        if not sha256 and path.is_symlink() and re.fullmatch("[0-9a-f]{64}", path.readlink().name):
            sha256 = path.readlink().name
        return sha256 or str(path.absolute())
