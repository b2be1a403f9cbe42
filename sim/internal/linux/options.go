//go:build linux && (amd64 || arm64)

package linux

import (
	"encoding/binary"
	"fmt"
	"math"
	"syscall"
	"time"
)

// option is an option of sockets.
type option struct{ level, name uintptr }

const soReusePort, tcpUserTimeout = 15, 18

// The limits of keep-alive.
const (
	longestKeepAlive = 32767 * time.Second
	mostProbes       = 127
)

// setsockopt only stores the options that merely tune a connection.
func setsockopt(c call, d *descriptor) (int, syscall.Errno) {
	const smallestBuffer = 2048
	raw := c.Bytes(3)
	if len(raw) < 4 {
		return 0, 0
	}
	o, value := option{c.Args[1], c.Args[2]}, int(int32(binary.NativeEndian.Uint32(raw)))
	s := d.socket
	keepAlive := s.KeepAlive
	switch o {
	case option{syscall.SOL_SOCKET, syscall.SO_SNDBUF}:
		s.SendBuffer = max(value, smallestBuffer)
	case option{syscall.SOL_SOCKET, syscall.SO_RCVBUF}:
		s.ReceiveBuffer = max(value, smallestBuffer)
	case option{syscall.SOL_SOCKET, syscall.SO_LINGER}:
		s.Abortive = value != 0 && len(raw) == 8 && binary.NativeEndian.Uint32(raw[4:]) == 0
	case option{syscall.SOL_SOCKET, soReusePort}:
		s.SharesPort = value != 0 && !c.Kernel.Legacy.IgnoresReusePort
	case option{syscall.SOL_SOCKET, syscall.SO_REUSEADDR}:
		s.ReusesAddress = value != 0 && !s.IsStream && !c.Kernel.Legacy.IgnoresReuseAddress
	case option{syscall.IPPROTO_TCP, tcpUserTimeout}:
		s.UserTimeout = time.Duration(max(value, 0)) * time.Millisecond
	case option{syscall.SOL_SOCKET, syscall.SO_KEEPALIVE}:
		keepAlive.IsOn = value != 0
	case option{syscall.IPPROTO_TCP, syscall.TCP_KEEPIDLE}:
		keepAlive.Idle = time.Duration(value) * time.Second
	case option{syscall.IPPROTO_TCP, syscall.TCP_KEEPINTVL}:
		keepAlive.Interval = time.Duration(value) * time.Second
	case option{syscall.IPPROTO_TCP, syscall.TCP_KEEPCNT}:
		keepAlive.Count = value
	case option{syscall.SOL_SOCKET, syscall.SO_RCVTIMEO}, option{syscall.SOL_SOCKET, syscall.SO_SNDTIMEO}:
		if d.blocks(0) {
			c.refuse("the timeout of a blocking socket")
		}
	}
	isTooLarge := max(keepAlive.Idle, keepAlive.Interval) > longestKeepAlive || keepAlive.Count > mostProbes
	switch {
	case isTooLarge && !c.Kernel.Legacy.UnlimitedKeepAlive:
		return 0, syscall.EINVAL
	case keepAlive.Idle <= 0 || keepAlive.Interval <= 0 || keepAlive.Count <= 0:
		return 0, syscall.EINVAL
	case o.level == syscall.IPPROTO_UDP && !c.Kernel.Legacy.AcceptsUDPOffloads:
		return c.lacks("offloads of UDP", syscall.ENOPROTOOPT)
	case keepAlive != s.KeepAlive:
		s.SetKeepAlive(keepAlive)
	}
	if d.options == nil {
		d.options = map[option]int32{}
	}
	d.options[o] = int32(value)
	return 0, 0
}

func getsockopt(c call, d *descriptor) (int, syscall.Errno) {
	o, s := option{c.Args[1], c.Args[2]}, d.socket
	var value any = d.options[o]
	if o == (option{syscall.SOL_SOCKET, syscall.SO_ACCEPTCONN}) && s.IsListening() && !c.Kernel.Legacy.NoAcceptConn {
		value = int32(1)
	}
	switch o {
	case option{syscall.SOL_SOCKET, syscall.SO_ERROR}:
		value = int32(s.TakeError())
	case option{syscall.SOL_SOCKET, syscall.SO_SNDBUF}:
		value = c.shownBuffer(d, o, s.SendBuffer)
	case option{syscall.SOL_SOCKET, syscall.SO_RCVBUF}:
		value = c.shownBuffer(d, o, s.ReceiveBuffer)
	case option{syscall.SOL_SOCKET, syscall.SO_DOMAIN}:
		value = int32(d.family)
	case option{syscall.SOL_SOCKET, syscall.SO_TYPE}:
		value = int32(syscall.SOCK_DGRAM)
		if s.IsStream {
			value = int32(syscall.SOCK_STREAM)
		}
	case option{syscall.SOL_SOCKET, syscall.SO_PEERCRED}:
		value = []int32{pid, int32(uid), int32(gid)}
	case option{syscall.IPPROTO_TCP, syscall.TCP_INFO}:
		value = tcpInfo(d)
	default:
		if c.Kernel.Legacy.FewReadableOptions || o.level > syscall.IPPROTO_TCP {
			return c.lacks(fmt.Sprint("the socket option ", o.name, " of level ", o.level), syscall.ENOPROTOOPT)
		}
	}
	raw, _ := binary.Append(nil, binary.NativeEndian, value) // each has a fixed size
	c.putSized(3, raw)
	return 0, 0
}

// shownBuffer returns the size of a buffer as getsockopt shows it. Linux doubles a size that a program has set.
func (c call) shownBuffer(d *descriptor, o option, size int) int32 {
	if _, isSet := d.options[o]; isSet && !c.Kernel.Legacy.UndoubledBuffers {
		size = min(2*size, math.MaxInt32)
	}
	return int32(size)
}

// tcpInfo returns a struct tcp_info that has only the state.
func tcpInfo(d *descriptor) []byte {
	const established, closed, closeWait = 1, 7, 8
	info := make([]byte, syscall.SizeofTCPInfo)
	switch hasEnded, _ := d.socket.HasEnded(); {
	case !d.socket.IsConnected():
		info[0] = closed
	case hasEnded:
		info[0] = closeWait
	default:
		info[0] = established
	}
	return info
}
