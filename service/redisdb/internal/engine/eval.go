package engine

import (
	"github.com/caulk-go/caulk/service/redisdb/internal/resp"
	"github.com/caulk-go/caulk/service/redisdb/internal/script"
)

// Compile returns the reply to SCRIPT LOAD: the SHA-1 of the source, or an error.
func (e *Engine) Compile(source string) resp.Value {
	_, reply := e.compile(source)
	return reply
}

// compiled is the result of a compilation.
type compiled struct {
	script *script.Script // nil after an error
	reply  resp.Value
}

func (e *Engine) compile(source string) (*script.Script, resp.Value) {
	known, ok := e.scripts.Load(source)
	if ok {
		return known.(compiled).script, known.(compiled).reply
	}
	s, err := script.Compile(source)
	c := compiled{s, resp.String(script.SHA(source))}
	if err != nil {
		c = compiled{nil, resp.Errorf("ERR Error compiling script (new function): %v", err)}
	}
	e.scripts.Store(source, c)
	return c.script, c.reply
}

// NoScript returns the reply to EVALSHA for an unknown script.
func NoScript() resp.Value { return resp.Errorf("NOSCRIPT No matching script. Please use EVAL.") }

// eval is EVAL and EVAL_RO. The engine has no cache of scripts: a connection that knows the script
// of an EVALSHA sends an EVAL.
func (r *run) eval(args []string) resp.Value {
	if args[0] == "EVALSHA" {
		return NoScript()
	}
	keys, ok := integer(args[2])
	if !ok || keys < 0 || keys > int64(len(args)-3) {
		return resp.Errorf("ERR Number of keys can't be negative, or greater than number of args")
	}
	if args[1] != "" && args[1][0] == '#' {
		refuse("a script with a shebang is not supported")
	}
	s, failure := r.compile(args[1])
	if s == nil {
		return failure
	}
	protocol := r.protocol
	r.protocol = 2
	reply, err := s.Run(args[3:3+keys], args[3+keys:], protocol, func(command []string) (reply resp.Value, err error) {
		defer r.catch(&err)
		flags := commands[command[0]].flags
		_, blocks := Timeout(command)
		switch {
		case flags&scripted != 0 || blocks:
			return resp.Errorf("ERR This Redis command is not allowed from script"), nil
		case (flags&writes != 0 || command[0] == "PUBLISH") && args[0] == "EVAL_RO":
			return resp.Errorf("ERR Write commands are not allowed from read-only scripts."), nil
		}
		return r.execute(command), nil
	})
	r.protocol = protocol
	if err != nil {
		panic(refusal{err})
	}
	return reply
}
