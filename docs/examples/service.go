// A service that verifies each request with Credence (docs/guides/protect-your-service.md).
//
//	CREDENCE_URLS=https://10.0.0.1:8443,https://10.0.0.2:8443 CREDENCE_CA=ca.crt go run service.go
package main

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/url"
	"os"
	"strings"
	"sync/atomic"
	"time"
)

var (
	members   = strings.Split(os.Getenv("CREDENCE_URLS"), ",")
	client    = &http.Client{Timeout: time.Second}
	preferred atomic.Int32 // The member that responded last.
)

// verify returns the status (200, 401, 403 or 503) and the response headers.
func verify(r *http.Request, scope string) (int, http.Header) {
	query := url.Values{"scope": {scope}, "audience": {"reports.example"}}.Encode()
	first := int(preferred.Load())
	for attempt := range members {
		index := (first + attempt) % len(members)
		request, err := http.NewRequestWithContext(r.Context(), "GET", members[index]+"/auth/verify?"+query, nil)
		if err != nil {
			log.Print(err)
			continue
		}
		request.Header["Authorization"] = r.Header["Authorization"]
		response, err := client.Do(request)
		if err != nil {
			log.Print(err)
			continue
		}
		io.Copy(io.Discard, response.Body) // Lets the connection be reused.
		response.Body.Close()
		switch response.StatusCode {
		case 200, 401, 403:
			preferred.Store(int32(index))
			return response.StatusCode, response.Header
		}
	}
	return 503, nil
}

func reports(w http.ResponseWriter, r *http.Request) {
	status, headers := verify(r, "reports")
	if status != 200 {
		w.Header()["Www-Authenticate"] = headers.Values("WWW-Authenticate")
		w.WriteHeader(status)
		return
	}
	subject, _ := url.PathUnescape(headers.Get("X-Auth-Subject"))
	fmt.Fprintf(w, "Hello, %s\n", subject)
}

func main() {
	if path := os.Getenv("CREDENCE_CA"); path != "" {
		pem, err := os.ReadFile(path)
		roots := x509.NewCertPool()
		if err != nil || !roots.AppendCertsFromPEM(pem) {
			log.Fatalf("cannot load a CA certificate from %s", path)
		}
		client.Transport = &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots}}
	}
	port := os.Getenv("PORT")
	if port == "" {
		port = "9000"
	}
	log.Fatal(http.ListenAndServe("127.0.0.1:"+port, http.HandlerFunc(reports)))
}
