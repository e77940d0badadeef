# The texts of a study's pages. Change or translate them, and pass the file to `study create --questions`.
# Missing texts keep these defaults.
language: en
title: How good are these videos?
introduction: >-
  Each page shows short videos that several programs made from the same picture. They play in a loop, side by side.
  Watch them as often as you like, then rate each from 1 (bad) to 5 (excellent).
questions:
  appearance: How good is the appearance consistency?
  motion: How good is the motion consistency?
explanations:
  appearance: Subject and background keep the look of the first picture.
  motion: The movement is smooth and natural.
start: Start
next: Next
back: Back
video: Video
loading: Loading videos …
progress: "{done} of {all}"
keys: "Keys: 1 to 5 rate the marked video, Enter continues."
missing: Please answer every question.
unsaved: Your answer could not be saved yet. Trying again …
done: Thank you! All answers are saved. You can close this page.
send: Thank you! Please save your answers as a file and send it to the person who gave you the link.
save: Save answers
unplayable: Your browser cannot play these videos. Please try another one.
