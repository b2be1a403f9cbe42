//go:build unix

package process

import (
	"net/netip"
	"os"
	"strconv"
	"syscall"
)

// ownListeners asks the kernel about each open file of this program, so it also finds inherited listeners, and no closed ones.
func ownListeners() (own listeners) {
	files, _ := os.ReadDir("/dev/fd") // without it, a dial is refused unless Test.Dials has it
	for _, file := range files {
		fd, err := strconv.Atoi(file.Name())
		if err != nil || !isListener(fd) {
			continue
		}
		address, _ := syscall.Getsockname(fd) // nil if it has just been closed
		switch a := address.(type) {
		case *syscall.SockaddrUnix:
			own.paths = append(own.paths, a.Name)
		case *syscall.SockaddrInet4:
			own.tcp = append(own.tcp, netip.AddrPortFrom(netip.AddrFrom4(a.Addr), uint16(a.Port)))
		case *syscall.SockaddrInet6:
			ip := netip.AddrFrom16(a.Addr).Unmap()
			own.tcp = append(own.tcp, netip.AddrPortFrom(ip, uint16(a.Port)))
			only6, err := syscall.GetsockoptInt(fd, syscall.IPPROTO_IPV6, syscall.IPV6_V6ONLY)
			if ip.IsUnspecified() && err == nil && only6 == 0 {
				own.tcp = append(own.tcp, netip.AddrPortFrom(netip.IPv4Unspecified(), uint16(a.Port)))
			}
		}
	}
	return own
}

// isListener reports whether a file is a socket for streams that has no peer. macOS does not answer SO_ACCEPTCONN.
func isListener(fd int) bool {
	kind, err := syscall.GetsockoptInt(fd, syscall.SOL_SOCKET, syscall.SO_TYPE)
	if err != nil || kind == syscall.SOCK_DGRAM {
		return false
	}
	_, err = syscall.Getpeername(fd)
	return err == syscall.ENOTCONN
}
