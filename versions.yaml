# The version that each module is being developed towards. A consumer's go.mod
# names exactly these; `make verify` compares them.
modules/api: v0.3.0
modules/nvmeof: v0.3.0
modules/manager: v0.3.0
modules/agent: v0.3.0
modules/csi: v0.3.0
charts/distort: v0.3.0
