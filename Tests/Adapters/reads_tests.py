"""Tries `i2vbench_reads` with real libraries: a read counts, a write does not, and the library works as usual.

Usage: reads_tests.py LIBRARY...

run.sh names the libraries that come with diffusers. Install and name the others after changing how they are watched.
"""

import os
import shutil
import sys
import tempfile
import unittest
from dataclasses import dataclass
from pathlib import Path
from typing import Any

sys.path.append(str(Path(__file__).resolve().parents[2] / "Sources/Models/Workers/adapters"))
import i2vbench_reads

COMMON = """
import os, pickle, numpy
from pathlib import Path
image = numpy.zeros((32, 32, 3), 'uint8')
def subclass(base): return type('Subclass', (base,), {})
def pickled(value): return pickle.loads(pickle.dumps(value))
"""
VIDEO = """
import cv2
def write(path):
    writer = cv2.VideoWriter(path, cv2.VideoWriter.fourcc(*'mp4v'), 8, (32, 32))
    for _ in range(4): writer.write(image)
    writer.release()
write('a.mp4')
"""
NETWORK = """
import onnx, onnx.parser
model = onnx.parser.parse_model('<ir_version: 8, opset_import: ["": 13]> g (float[1,64] x) => (float[1,64] y) {y = MatMul(x, w)}')
model.graph.initializer.append(onnx.numpy_helper.from_array(numpy.ones((64, 64), 'float32'), 'w'))
onnx.save(model, 'a.onnx')
onnx.save(model, 'split.onnx', save_as_external_data=True, location='weights.data')
"""


@dataclass
class Library:
    #: Code that makes the files.
    preparation: str
    #: The code of a model, and the files that it then consists of.
    cases: dict[str, str]


LIBRARIES = {
    "av": Library(VIDEO + "import av", {
        "pickled(av.open)(Path('a.mp4')).close()": "a.mp4",
        "av.open(mode='r', file='a.mp4').close()": "a.mp4",
        "av.container.open('a.mp4').close()": "a.mp4",
        "with av.open('a.mp4', 'w') as file: file.add_stream('mpeg4', 8); file.start_encoding()": "",
    }),
    "cv2": Library(VIDEO + NETWORK + "cv2.imwrite('a.png', image)", {
        "from cv2 import imread; pickled(imread)(filename=Path('a.png'))": "a.png",
        "type('Dataset', (), {'loader': cv2.imread})().loader('a.png').shape": "a.png",
        "cv2.imwrite('b.png', image); cv2.imread('b.png')": "",
        "pickled(cv2.dnn.readNet)('a.onnx')": "a.onnx",
        "from cv2.dnn import readNetFromONNX; readNetFromONNX('a.onnx')": "a.onnx",
        "video = cv2.VideoCapture('a.mp4'); assert video.read()[0] and type(video) is cv2.VideoCapture": "a.mp4",
        "assert cv2.VideoCapture().open('a.mp4')": "a.mp4",
        "write('b.mp4'); cv2.VideoCapture('b.mp4')": "",
    }),
    "decord": Library(VIDEO + "import decord", {
        "subclass(pickled(decord.VideoReader))(uri='a.mp4')[0]": "a.mp4",
        "write('b.mp4'); decord.VideoReader('b.mp4')": "",
    }),
    "h5py": Library("import h5py; h5py.File('a.h5', 'w').close()", {
        "subclass(pickled(h5py.File))('a.h5').close()": "a.h5",
        "h5py.File(mode='r', name=Path('a.h5')).close()": "a.h5",
        "h5py.File(b'a.h5', 'r').close()": "a.h5",
        "h5py.File('b', 'w').close(); h5py.File('b').close()": "",
        "h5py.File('a.h5').close()\nwith h5py.File('a.h5', 'a') as file: file['x'] = [1]": "",
        "h5py.File('a.h5').close(); os.utime('a.h5')": "a.h5",
    }),
    "numpy": Library("numpy.save('a.npy', image)", {
        "kept = numpy.memmap('a.npy')": "a.npy",
        "numpy.load('a.npy', mmap_mode='r').sum()": "a.npy",
        "numpy.fromfile('a.npy')": "a.npy",
        "kept = numpy.memmap('a.npy'); kept[200] = 1": "",
        "kept = numpy.load('a.npy', mmap_mode='r+'); kept[0] = 1": "",
        "kept = numpy.memmap('b', mode='w+', shape=3)": "",
    }),
    "onnxruntime": Library(NETWORK + "from onnxruntime import InferenceSession", {
        "subclass(InferenceSession)(path_or_bytes=Path('a.onnx'))": "a.onnx",
        "InferenceSession(Path('a.onnx').read_bytes())": "a.onnx",
        "kept = InferenceSession('split.onnx')": "split.onnx weights.data",
    }),
    "pyarrow": Library("""
import pyarrow
from pyarrow import dataset, feather, parquet
table = pyarrow.table({'x': [1]})
os.mkdir('parts')
for path in ['a.parquet', 'parts/0.parquet', 'parts/_SUCCESS']: parquet.write_table(table, path)
feather.write_feather(table, 'a.arrow')
""", {
        "pickled(parquet.read_table)(source=Path('a.parquet'))": "a.parquet",
        "parquet.read_table(['a.parquet'])": "a.parquet",
        "parquet.read_table('parts')": "parts/0.parquet",
        "parquet.read_pandas('a.parquet')": "a.parquet",
        "parquet.ParquetFile('a.parquet').read()": "a.parquet",
        "dataset.dataset('a.parquet').to_table()": "a.parquet",
        "kept = pyarrow.ipc.open_file(pyarrow.memory_map('a.arrow'))": "a.arrow",
        "parquet.write_table(table, 'b.parquet'); parquet.read_table('b.parquet')": "",
    }),
    "safetensors": Library("""
from safetensors import safe_open, serialize_file
from safetensors.numpy import load_file, save_file
save_file({'x': image}, 'a')
""", {
        "assert isinstance(safe_open(framework='np', filename='a'), safe_open | None)": "a",
        "safe_open.get_tensor(pickled(safe_open)('a', 'np'), 'x')": "a",
        "load_file(Path('a'))": "a",
        "pickled(serialize_file); save_file({'x': image}, 'b'); load_file('b')": "",
    }),
    "sentencepiece": Library("""
from sentencepiece import SentencePieceProcessor, SentencePieceTrainer
SentencePieceTrainer.train(sentence_iterator=iter(['ab c']), model_prefix='a', vocab_size=7, minloglevel=3)
""", {
        "pickled(SentencePieceProcessor(model_file='a.model'))": "a.model",
        "subclass(SentencePieceProcessor)().load('a.model')": "a.model",
        "SentencePieceProcessor().load_from_file('a.model')": "a.model",
    }),
    "sqlite3": Library("""
from sqlite3 import connect
for path, mode in [('a.db', 'delete'), ('wal.db', 'wal')]:
    connect(path).executescript(f'PRAGMA journal_mode = {mode}; CREATE TABLE t (x)').connection.close()
""", {
        "connect(Path('a.db')).execute('SELECT * FROM t')": "a.db",
        "connect('file:a.db?mode=ro', uri=True).execute('SELECT * FROM t')": "a.db",
        "connect(Path('a.db').absolute().as_uri(), uri=True).execute('SELECT * FROM t')": "a.db",
        "kept = connect('wal.db').execute('SELECT * FROM t')": "wal.db",
        "kept = connect('a.db').executescript('INSERT INTO t VALUES (1)')": "",
        "kept = connect('wal.db').executescript('INSERT INTO t VALUES (1)')": "",
    }),
    "tokenizers": Library("""
from tokenizers import BertWordPieceTokenizer, ByteLevelBPETokenizer, Tokenizer, models
tokenizer = Tokenizer(models.BPE({'x': 0}, []))
tokenizer.save('a.json')
tokenizer.model.save('.')
Path('vocab.txt').write_text('[SEP]\\n[CLS]')
""", {
        "pickled(Tokenizer.from_file('a.json'))": "a.json",
        "tokenizer.from_file(path='a.json')": "a.json",
        "models.BPE.from_file('vocab.json', 'merges.txt')": "merges.txt vocab.json",
        "pickled(ByteLevelBPETokenizer('vocab.json', 'merges.txt'))": "merges.txt vocab.json",
        "ByteLevelBPETokenizer.from_file('vocab.json', 'merges.txt')": "merges.txt vocab.json",
        "BertWordPieceTokenizer('vocab.txt')": "vocab.txt",
        "tokenizer.save('b.json'); Tokenizer.from_file('b.json')": "",
    }),
    "torch": Library("""
import torch
traced = torch.jit.trace(torch.nn.Linear(1, 1), torch.ones(1), check_trace=False)
traced.save('traced.pt')
torch.save(torch.ones(1), 'a.pt')
""", {
        "pickled(torch.jit.load)(Path('traced.pt'))": "traced.pt",
        "torch.jit.load(map_location='cpu', f='traced.pt')": "traced.pt",
        "traced.save('b.pt'); torch.jit.load('b.pt')": "",
        "torch.jit.save(torch.jit.load('traced.pt'), 'b.pt'); torch.jit.load('b.pt')": "traced.pt",
        "torch.load('a.pt', mmap=True)": "a.pt",
        "kept = torch.from_file('a.pt', size=1)": "a.pt",
        "pickled(torch.save)(torch.ones(1), f=Path('b.pt')); kept = torch.load('b.pt', mmap=True)": "",
        "torch.load('a.pt'); torch.save('a.pt', 'b.pt'); torch.load('b.pt')": "a.pt",
    }),
    "torchvision": Library("import torch; from torchvision import io; io.write_png(torch.zeros(3, 8, 8).byte(), 'a.png')", {
        "io.read_image(Path('a.png'))": "a.png",
        "io.decode_image('a.png')": "a.png",
        "pickled(io.read_file)(path='a.png')": "a.png",
        "io.write_png(io.read_image('a.png'), 'b.png'); io.read_image('b.png')": "a.png",
        "torch.jit.script(io.decode_image); torch.jit.script(io.read_file)": "",
    }),
}  # fmt: skip


def files_of(code: str, names: dict[str, Any]) -> str:
    """The files in the current folder that count if `load` runs this code."""
    os.truncate(os.environ["I2VBENCH_READS"], 0)
    reads = i2vbench_reads.Reads(tempfile.gettempdir())
    reads.begin({}, is_loading=True)
    exec(code, names)  # noqa: S102
    reads.update()
    paths = [Path(path) for path, state in reads.report()["files"].items() if state != i2vbench_reads.ABSENT]
    return " ".join(sorted(os.path.relpath(path) for path in paths if Path.cwd() in path.parents))


class LibraryTests(unittest.TestCase):
    def test_reads_and_writes(self) -> None:
        scratch = tempfile.TemporaryDirectory()
        self.addCleanup(scratch.cleanup)
        self.addCleanup(os.chdir, os.getcwd())
        for library in (LIBRARIES[name] for name in sys.argv[1:]):
            prepared = tempfile.mkdtemp(dir=scratch.name)
            os.chdir(prepared)
            names: dict[str, Any] = {}
            exec(COMMON + library.preparation, names)  # noqa: S102
            for number, (code, files) in enumerate(library.cases.items()):
                with self.subTest(code):
                    os.chdir(shutil.copytree(prepared, f"{prepared}-{number}"))
                    self.assertEqual(files_of(code, dict(names)), files)


if __name__ == "__main__":
    if len(sys.argv) < 2:
        sys.exit(__doc__)
    i2vbench_reads.watch()
    unittest.main(argv=sys.argv[:1], warnings="ignore")
