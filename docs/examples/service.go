// A service that verifies each request with Credence (docs/guides/protect-your-service.md).
//
//	CREDENCE_URLS=https://10.0.0.1:8443,https://10.0.0.2:8443 CREDENCE_CA=authority.crt go run service.go
package main

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/url"
	"os"
	"sort"
	"strconv"
	"strings"
	"sync"
	"time"
)

type decision struct {
	status     int // 200, 401, 403 or 503.
	headers    http.Header
	validUntil time.Time
	member     string
}

var (
	members   []string
	caFile    = os.Getenv("CREDENCE_CA")
	lock      sync.Mutex               // Guards the following variables.
	retryAt   = map[string]time.Time{} // When each demoted member is tried again.
	caPEM     []byte
	transport = &http.Transport{}
)

// currentTransport follows a CA rotation. While the file is being replaced, it keeps the previous CAs.
func currentTransport() *http.Transport {
	pem, _ := os.ReadFile(caFile)
	lock.Lock()
	defer lock.Unlock()
	if roots := x509.NewCertPool(); !bytes.Equal(pem, caPEM) && roots.AppendCertsFromPEM(pem) {
		transport.CloseIdleConnections()
		caPEM, transport = pem, &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots}}
	}
	return transport
}

// ask returns one member's decision. It ignores the caller's context, so that a frozen member is always demoted.
func ask(member, authorization, scope string, timeout time.Duration) (decision, error) {
	query := url.Values{"scope": {scope}, "audience": {"api.example"}}.Encode()
	request, err := http.NewRequest("GET", member+"/auth/verify?"+query, nil)
	if err != nil {
		return decision{}, err
	}
	request.Header.Set("Authorization", authorization)
	noRedirects := func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }
	client := http.Client{Transport: currentTransport(), Timeout: timeout, CheckRedirect: noRedirects}
	sent := time.Now()
	response, err := client.Do(request)
	if err != nil {
		return decision{}, err
	}
	io.Copy(io.Discard, response.Body) // Lets the connection be reused.
	response.Body.Close()
	status, headers := response.StatusCode, response.Header
	accepted := status == 200 && headers.Get("X-Auth-Subject") != ""
	rejected := (status == 401 || status == 403) && headers.Get("Credence-Stale") == ""
	if headers.Get("Credence-Member") == "" || !(accepted || rejected) {
		return decision{}, fmt.Errorf("HTTP %d is not the decision of a member", status)
	}
	validFor, _ := strconv.Atoi(headers.Get("Credence-Valid-For"))
	return decision{status, headers, sent.Add(time.Duration(validFor) * time.Millisecond), member}, nil
}

// inOrder returns the members in order of preference, with the demoted ones last, and which of them are demoted.
func inOrder() ([]string, map[string]bool) {
	lock.Lock()
	defer lock.Unlock()
	order, demoted, now := append([]string{}, members...), map[string]bool{}, time.Now()
	for member, due := range retryAt {
		demoted[member] = due.After(now)
	}
	sort.SliceStable(order, func(a, b int) bool {
		return demoted[order[b]] && (!demoted[order[a]] || retryAt[order[a]].Before(retryAt[order[b]]))
	})
	if _, failed := retryAt[order[0]]; failed && !demoted[order[0]] {
		retryAt[order[0]] = now.Add(30 * time.Second) // Only this request tries the member again.
	}
	return order, demoted
}

func setDemoted(member string, isDemoted bool) {
	lock.Lock()
	defer lock.Unlock()
	if isDemoted {
		retryAt[member] = time.Now().Add(30 * time.Second)
	} else {
		delete(retryAt, member)
	}
}

// verify asks the members. If an acceptance is stale or ends before validBeyond, it asks the others for a better one.
func verify(authorization, scope string, validBeyond time.Time) decision {
	best := decision{status: 503}
	order, demoted := inOrder()
	for _, member := range order {
		timeout := time.Second
		if best.status == 200 && demoted[member] {
			timeout /= 4
		}
		found, err := ask(member, authorization, scope, timeout)
		if err != nil {
			log.Printf("%s: %v", member, err)
		} else if found.status != 200 || (found.validUntil.After(validBeyond) && found.headers.Get("Warning") == "") {
			best = found
			break
		} else if found.validUntil.After(best.validUntil) {
			best = found
		}
		setDemoted(member, true)
	}
	setDemoted(best.member, false)
	return best
}

// whileValid returns a context that is cancelled when the token is rejected, or when its last acceptance lapses.
func whileValid(parent context.Context, authorization, scope string, validUntil time.Time) (context.Context, func()) {
	ctx, cancel := context.WithCancel(parent)
	lapse := time.AfterFunc(time.Until(validUntil), cancel)
	go func() {
		defer lapse.Stop()
		for {
			pause := time.Until(validUntil) / 3
			if pause > time.Second {
				pause = time.Second
			} else if pause < 100*time.Millisecond {
				pause = 100 * time.Millisecond
			}
			select {
			case <-ctx.Done():
				return
			case <-time.After(pause):
			}
			found := verify(authorization, scope, validUntil.Add(50*time.Millisecond))
			if found.status == 401 || found.status == 403 {
				cancel()
			} else if found.validUntil.After(validUntil) {
				validUntil = found.validUntil
				lapse.Reset(time.Until(validUntil))
			}
		}
	}()
	return ctx, cancel
}

func orders(w http.ResponseWriter, r *http.Request) {
	found := verify(r.Header.Get("Authorization"), "orders:read", time.Time{})
	if found.status != 200 {
		deny(w, found)
		return
	}
	subject, _ := url.PathUnescape(found.headers.Get("X-Auth-Subject"))
	fmt.Fprintf(w, "Hello, %s\n", subject)
}

func events(w http.ResponseWriter, r *http.Request) {
	authorization := r.Header.Get("Authorization")
	found := verify(authorization, "orders:read", time.Now().Add(500*time.Millisecond))
	if found.status == 200 && !found.validUntil.After(time.Now()) {
		found.status = 503
	}
	if found.status != 200 {
		deny(w, found)
		return
	}
	ctx, cancel := whileValid(r.Context(), authorization, "orders:read", found.validUntil)
	defer cancel()
	w.Header().Set("Content-Type", "text/event-stream")
	for ctx.Err() == nil {
		fmt.Fprint(w, "data: tick\n\n")
		w.(http.Flusher).Flush()
		select {
		case <-ctx.Done():
		case <-time.After(200 * time.Millisecond):
		}
	}
}

func deny(w http.ResponseWriter, found decision) {
	w.Header()["Www-Authenticate"] = found.headers.Values("WWW-Authenticate")
	w.WriteHeader(found.status)
}

func main() {
	for _, text := range strings.Split(os.Getenv("CREDENCE_URLS"), ",") {
		address, err := url.Parse(strings.TrimRight(strings.TrimSpace(text), "/"))
		if err != nil || (address.Scheme != "http" && address.Scheme != "https") || address.Host == "" || address.Path != "" {
			log.Fatal("each address in CREDENCE_URLS must be https://HOST:PORT or http://127.0.0.1:PORT")
		}
		members = append(members, address.Scheme+"://"+address.Host)
	}
	if currentTransport(); caFile != "" && caPEM == nil {
		log.Fatalf("cannot load a CA certificate from %s", caFile)
	}
	port := os.Getenv("PORT")
	if port == "" {
		port = "9000"
	}
	http.HandleFunc("/", orders)
	http.HandleFunc("/events", events)
	log.Fatal(http.ListenAndServe("127.0.0.1:"+port, nil))
}
