instructions: >-
  Download https://drive.google.com/drive/folders/1eg_vtowKZBen74W-A1oeO4bR1K21giks by hand; it is the authors' Google
  Drive folder.
caution: >-
  The folder layout of I2V-Bench is unverified: this program was not tested with the authors' files. Check that the samples,
  categories and captions are the ones you expect.
