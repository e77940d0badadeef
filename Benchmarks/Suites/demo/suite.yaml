id: demo
version: "1.1"
title: Toy worlds
summary: 32 small rendered clips in 8 categories, with captions, labels and exact optical flow; needs no downloads
source: procedural
categories:
  - { id: balls, clips: 4 }
  - { id: vehicles, clips: 4 }
  - { id: boats, clips: 4 }
  - { id: sky, clips: 4 }
  - { id: fish, clips: 4 }
  - { id: landscapes, clips: 4 }
  - { id: houses, clips: 4 }
  - { id: windmills, clips: 4 }
protocol:
  frames: 16
  size: [64, 64]
  fps: 8
  conditioning_frame: first
reading: The clips are drawn toy scenes of the kind that the demo weights were trained on.
ablation_note: An ablation on these toy clips says nothing about the paper's results.
metrics: [all]
sampler:
  preset: released
  steps: 10
  # What the small text encoder says is worth little exaggeration.
  text_guidance: 2
  frame_stride: 1
weights: demo
