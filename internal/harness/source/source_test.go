package source

import (
	"fmt"
	"runtime"
	"strings"
	"testing"
)

// The files of one program in three builds. Each entry is a function, and its file without and with -trimpath.
var (
	plain   = program{module: "shop", root: "/a@v1/vendor/shop", library: "/go/src", caulk: "/caulk"}
	trimmed = program{module: "shop", root: "/a@v1/vendor/shop", library: ".", caulk: "github.com/caulk-go/caulk@v0.1.0"}

	functions = map[string][3]string{
		"Get":      {servicePackage + ".Table[...].Get", "/caulk/service/table.go", "github.com/caulk-go/caulk@v0.1.0/service/table.go"},
		"inlined":  {"shop/pay.Pay.Table[...].Get.func1", "/caulk/service/table.go", "github.com/caulk-go/caulk@v0.1.0/service/table.go"},
		"Do":       {servicePackage + ".Do[...]", "/caulk/service/call.go", "github.com/caulk-go/caulk@v0.1.0/service/call.go"},
		"pgdb":     {servicePackage + "/pgdb.(*conn).Write", "/elsewhere/pgdb/conn.go", "github.com/caulk-go/caulk/service/pgdb@v0.1.0/conn.go"},
		"pgx":      {"github.com/jackc/pgx/v5.(*Conn).Exec", "/mod/github.com/jackc/pgx/v5@v5.7.0/conn.go", "github.com/jackc/pgx/v5@v5.7.0/conn.go"},
		"vendored": {"gorm.io/gorm.(*DB).Save", plain.root + "/vendor/gorm.io/gorm/api.go", "gorm.io/gorm@v1.30.0/api.go"},
		"sql":      {"database/sql.(*DB).Exec", "/go/src/database/sql/sql.go", "database/sql/sql.go"},
		"sqlc":     {"shop/db.(*Queries).Get", plain.root + "/db/query.sql.go", "shop/db/query.sql.go"},
		"bank":     {"shop/fakes.(*Bank[...]).Charge", plain.root + "/fakes/bank.go", "shop/fakes/bank.go"},
		"mail":     {"shop/fakes.Send", plain.root + "/fakes/mail.go", "shop/fakes/mail.go"},
		"adapter":  {"shop/pay.store.Load", plain.root + "/pay/store_test.go", "shop/pay/store_test.go"},
		"Pay":      {"shop/pay.(*Service).Pay", plain.root + "/pay/pay.go", "shop/pay/pay.go"},
		"job":      {"shop/pay.TestPay.func1", plain.root + "/pay/pay_test.go", "shop/pay/pay_test.go"},
	}
)

func TestSite(t *testing.T) {
	for stack, want := range map[string]string{
		"inlined Get Pay job":           "pay.go pay_test.go",
		"pgdb pgx sql vendored Pay job": "pay.go pay_test.go",
		"pgdb pgx sqlc Pay job":         "pay.go pay_test.go",
		"Get adapter Pay job":           "pay.go pay_test.go",
		"Get bank Pay job":              "pay.go pay_test.go",
		"Do mail Pay job":               "pay.go pay_test.go",
		"Get bank job":                  "pay_test.go",
		"Do job":                        "pay_test.go",
		"pgdb pgx":                      "",
	} {
		for build, p := range []program{plain, trimmed} {
			var frames []runtime.Frame
			for name := range strings.FieldsSeq(stack) {
				frames = append(frames, runtime.Frame{Function: functions[name][0], File: functions[name][1+build]})
			}
			var got []string
			for _, f := range (Adapters{"shop/fakes.Bank"}).site(p, frames) {
				got = append(got, strings.TrimPrefix(f.File, p.root+"/pay/"))
			}
			if strings.Join(got, " ") != want {
				t.Errorf("%s, in build %d: %q, want %s", stack, build, got, want)
			}
		}
	}
}

func TestAPackageIsNotNamedAfterItsMajorVersion(t *testing.T) {
	for function, want := range map[string]string{
		"a.org/db/v2.(*DB).Get":    "db.DB.Get",
		"a.org/db/v10_test.TestDB": "db_test.TestDB",
		"a.org/db/v2/wal.Open":     "wal.Open",
		"a.org/core/v1.Pod.Size":   "v1.Pod.Size",
		"a.org/v2ray.Dial":         "v2ray.Dial",
		"v2.Open":                  "v2.Open",
	} {
		if got := Frame(function, "", 0).Function; got != want {
			t.Errorf("%s is named %s, want %s", function, got, want)
		}
	}
}

type wrapper[T any] struct{}

func (*wrapper[T]) stack() []uintptr {
	pcs := make([]uintptr, 10)
	return pcs[:runtime.Callers(0, pcs)]
}

func TestSiteOfARealStack(t *testing.T) {
	w := &wrapper[int]{}
	_, _, line, _ := runtime.Caller(0)
	site := Adapters{}.Add(w).Site(w.stack())
	if want := fmt.Sprint("source_test.go:", line+1); len(site) != 1 || site[0].String() != want || site[0].Function != "source.TestSiteOfARealStack" {
		t.Errorf("the site is %+v, want %s", site, want)
	}
}

func TestTheLibraryCanComeFromSeveralOverlays(t *testing.T) {
	p := program{module: "shop", root: "/shop", caulk: "/caulk", library: libraryOf("/cache/caulk/overlay/go1.27.5-aa/goroot/src/runtime/mgc.go")}
	if p.isUserCode("log.Print", "/cache/caulk/overlay/go1.27.5-bb/goroot/src/log/log.go") || !p.isUserCode("shop.Pay", "/shop/pay.go") {
		t.Errorf("the library is in %s", p.library)
	}
	if got := libraryOf("/home/ann/goroot/src/runtime/mgc.go"); got != "/home/ann/goroot/src" {
		t.Errorf("without an overlay, the library is in %s", got)
	}
}
