# Tables 1, 2, 3 and 5 of ConsistI2V (arXiv 2402.04324).
# Paths are relative to this file. Suites that share a video generate it once.
name: paper
models: [consisti2v]
weights: official
with_published: true
margin: auto
test_sets:
  - name: table-1-ucf-101
    table: 1
    test_set: ucf-101
    data: data/ucf-101
    metrics: [fvd@i3d-tats, inception_score@c3d-ucf101, fid@inception-2015]
  - name: table-1-msr-vtt
    table: 1
    test_set: msr-vtt
    data: data/msr-vtt
    metrics: [fvd@i3d-tats, clipsim, clipsim@torchmetrics]
  - name: table-2-i2v-bench
    table: 2
    test_set: i2v-bench
    data: data/i2v-bench
  - name: table-3-ablation
    table: 3
    test_set: ucf-101
    data: data/ucf-101
    ablations: paper
    metrics: [fvd@i3d-tats, inception_score@c3d-ucf101, fid@inception-2015]
  - name: table-5-text-to-video
    table: 5
    test_set: msr-vtt
    data: data/msr-vtt
    options: { first-frame: generate }
    metrics: [fvd@i3d-tats, clipsim, clipsim@torchmetrics]
