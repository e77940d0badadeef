id: folder
version: "1.0"
title: Your own files
summary: your manifest (CSV, JSON, JSONL, YAML) or folder of images and videos, with prompts beside
source: user
protocol:
  frames: 16
  size: [256, 256]
  fps: 8
  conditioning_frame: first
metrics:
  - temporal_flickering
  - motion_smoothness
  - dynamic_degree
  - background_consistency
  - subject_consistency
  - object_consistency
  - scene_consistency@vbench
  - isim
  - clipsim
image_metrics: [i2v_subject]
sampler:
  preset: released
weights: official
