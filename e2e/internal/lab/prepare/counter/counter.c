// A plugin of QEMU that counts the instructions of a guest with one processor. The counts are
// numbers of 64 bits in the file that the argument out= names, and go on after a reboot.

#include <fcntl.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

// Debian packages no header for plugins. This is version 1 of their interface, as in QEMU 7.2.
struct block;
enum operation { ADD };
void qemu_plugin_register_vcpu_tb_trans_cb(uint64_t plugin, void (*translated)(uint64_t, struct block *));
void qemu_plugin_register_vcpu_tb_exec_inline(struct block *, enum operation, void *sum, uint64_t value);
size_t qemu_plugin_tb_n_insns(const struct block *);
uint64_t qemu_plugin_tb_vaddr(const struct block *);

int qemu_plugin_version = 1;

// Programs in Go are linked at a low address. Debian's programs and libraries are loaded far above, as is the kernel.
static struct {
	uint64_t all, go;
} *count;

static void translated(uint64_t plugin, struct block *block)
{
	qemu_plugin_register_vcpu_tb_exec_inline(block, ADD, &count->all, qemu_plugin_tb_n_insns(block));
	if (qemu_plugin_tb_vaddr(block) <= UINT32_MAX)
		qemu_plugin_register_vcpu_tb_exec_inline(block, ADD, &count->go, qemu_plugin_tb_n_insns(block));
}

int qemu_plugin_install(uint64_t plugin, const void *info, int argc, char **argv)
{
	if (argc != 1 || strncmp(argv[0], "out=", 4) != 0) {
		fputs("the instruction counter takes one argument, out=FILE\n", stderr);
		return 1;
	}
	const char *path = argv[0] + 4;
	int file = open(path, O_RDWR | O_CREAT, 0644);
	if (file < 0 || ftruncate(file, sizeof *count) != 0 ||
	    (count = mmap(NULL, sizeof *count, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0)) == MAP_FAILED) {
		perror(path);
		return 1;
	}
	close(file);
	qemu_plugin_register_vcpu_tb_trans_cb(plugin, translated);
	return 0;
}
