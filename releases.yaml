# The released commits, oldest first, each with its version and that of the format that it stores.
# Every later commit keeps what they offered and reads what they stored (VERSIONING.md).
# Entries are added and never changed; RELEASING.md says what else a new one needs.
- version: v0.0.1
  commit: b9cc91ea803d2bee98b37cf6944740ec246d0a21
  format: 1
- version: v0.0.2
  commit: 4367b39a34471cb446b2b3ea1e49281d0e6630ef
  format: 1
- version: v0.1.0
  commit: b761cd96838d63f3845a90d97ff20456bc495e76
  format: 1
- version: v0.2.0
  commit: 1d1e7952822e3fd99de14e333de7d6968ddaf046
  format: 1
