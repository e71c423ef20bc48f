// A plugin of QEMU that counts the instructions of a guest with one processor. The count is a
// number of 64 bits in the file that the argument out= names, and goes on after a reboot.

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

int qemu_plugin_version = 1;

static uint64_t *count;

static void translated(uint64_t plugin, struct block *block)
{
	qemu_plugin_register_vcpu_tb_exec_inline(block, ADD, count, qemu_plugin_tb_n_insns(block));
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
