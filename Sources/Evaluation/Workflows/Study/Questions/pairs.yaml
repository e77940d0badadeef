# The texts of a study's pages. Change or translate them, and pass the file to `study create --questions`.
# Missing texts keep these defaults.
language: en
title: Which video is better?
introduction: >-
  Each page shows two short videos that two programs made from the same picture. They play in a loop, side by side.
  Watch them as often as you like, then answer the questions below them.
questions:
  appearance: Which video is better in appearance consistency?
  motion: Which video is better in motion consistency?
explanations:
  appearance: Subject and background keep the look of the first picture.
  motion: The movement is smooth and natural.
start: Start
next: Next
neither: No difference
back: Back
video: Video
loading: Loading videos …
progress: "{done} of {all}"
keys: "Keys: {keys} choose a video, Enter continues."
missing: Please answer every question.
unsaved: Your answer could not be saved yet. Trying again …
done: Thank you! All answers are saved. You can close this page.
send: Thank you! Please save your answers as a file and send it to the person who gave you the link.
save: Save answers
unplayable: Your browser cannot play these videos. Please try another one.
