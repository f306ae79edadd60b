// Package hugepages has Linux map the memory of the process in pages of 2 MB.
//
// A statement touches a little of much code and memory, so the processor often has to look up an address, which is dear on a virtual machine. Linux
// gives huge pages by itself only if its setting is "always". Gather asks for them just where nearly all small pages are in use, so that the process
// hardly grows. Nothing is marked for later, and Linux splits a huge page again when Go gives a part of it back.
package hugepages
