# The released commits, oldest first, each with the version of the format that it stores.
# Every later commit keeps what they offered and reads what they stored (VERSIONING.md).
# Entries are added and never changed; after adding one, run make release-record.
- commit: b9cc91ea803d2bee98b37cf6944740ec246d0a21
  format: 1
