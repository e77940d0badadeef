import Files
import Records

/// Parquet is not read, so the user gets a command that converts it.
enum ParquetConversion {
    /// Writes `NAME.jsonl` beside each file. Embedded images and videos become files in `images/` and `videos/`, which the rows name.
    private static let script = """
        import pathlib, sys, pandas
        def save(cell, name):
            if hasattr(cell, "tolist"): cell = cell.tolist()
            if isinstance(cell, list): return [save(item, f"{name}-{n}") for n, item in enumerate(cell)]
            if isinstance(cell, dict) and "bytes" in cell: cell = cell["bytes"] or cell.get("path")
            if not isinstance(cell, bytes): return cell
            ending = {b"\\xff": "jpg", b"G": "gif", b"R": "webp", b"\\x1a": "webm", b"\\0": "mp4"}.get(cell[:1], "png")
            path = ("videos/" if ending in ("mp4", "webm") else "images/") + f"{name}.{ending}"
            (file.parent / path).parent.mkdir(exist_ok=True)
            (file.parent / path).write_bytes(cell)
            return path
        for file in map(pathlib.Path, sys.argv[1:]):
            table = pandas.read_parquet(file)
            for place, column in enumerate(table):
                table[column] = [save(cell, f"{file.stem}-{row}-{place}") for row, cell in enumerate(table[column])]
            table.to_json(file.with_suffix(".jsonl"), orient="records", lines=True)
        """

    /// Returns a message with the conversion command, which also converts the other shards in the file's folder.
    static func advice(for file: String) -> String {
        let folder = file.parentFolder.isEmpty ? "." : file.parentFolder
        let files = ShellText.quoted(folder) + "/*." + ManifestText.parquet
        return
            "Parquet is not supported. This command saves its rows as \(file.fileName.withoutEnding).jsonl, and "
            + "its images as files:\npython3 -c \(script.inSingleQuotes) \(files)"
    }
}
