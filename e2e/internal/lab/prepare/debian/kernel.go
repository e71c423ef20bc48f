package debian

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// kernelImage matches the package of a kernel of the flavour amd64, such as linux-image-6.1.0-37-amd64 or
// linux-image-6.18.15+deb13-amd64. It leaves out the flavours for clouds and for real time.
var kernelImage = regexp.MustCompile(`^linux-image-(\d+\.\d+\.\d+(?:-\d+|\+\w+)-amd64)$`)

var digits = regexp.MustCompile(`\d+`)

// KernelReleases returns the releases of the kernels among these package names, the newest first.
// A series such as "6.18" leaves out all others; an empty one leaves out none.
func KernelReleases(packages []string, series string) []string {
	var releases []string
	for _, name := range packages {
		match := kernelImage.FindStringSubmatch(name)
		if match == nil {
			continue
		}
		if series == "" || strings.HasPrefix(match[1], series+".") {
			releases = append(releases, match[1])
		}
	}
	slices.SortFunc(releases, func(a, b string) int { return slices.Compare(numbersOf(b), numbersOf(a)) })
	return releases
}

func numbersOf(release string) []int {
	var numbers []int
	for _, text := range digits.FindAllString(release, -1) {
		number, _ := strconv.Atoi(text) // the text has only digits
		numbers = append(numbers, number)
	}
	return numbers
}
