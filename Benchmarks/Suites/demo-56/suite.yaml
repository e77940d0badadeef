# The test set of `make demo`: the first seven clips of each category, where `demo` has four.
id: demo-56
version: "1.0"
title: Toy worlds
summary: 56 small rendered clips in 8 categories, enough to test FVD, FID and IS; needs no downloads
source: procedural
categories:
  - { id: balls, clips: 7 }
  - { id: vehicles, clips: 7 }
  - { id: boats, clips: 7 }
  - { id: sky, clips: 7 }
  - { id: fish, clips: 7 }
  - { id: landscapes, clips: 7 }
  - { id: houses, clips: 7 }
  - { id: windmills, clips: 7 }
protocol:
  frames: 16
  size: [64, 64]
  fps: 8
  conditioning_frame: first
reading: The clips are drawn toy scenes of the kind that the demo weights were trained on.
ablation_note: An ablation on these toy clips says nothing about the paper's results.
metrics:
  - subject_consistency
  - background_consistency
  - temporal_flickering
  - motion_smoothness
  - dynamic_degree
  - dynamic_degree@flow
  - clipsim
  - fvd@i3d-tats
  - fid@inception-2015
  - inception_score@c3d-ucf101
sampler:
  preset: released
  # Without guidance, a step is one pass of the U-Net instead of two.
  steps: 5
  text_guidance: 1
  frame_stride: 1
weights: demo
