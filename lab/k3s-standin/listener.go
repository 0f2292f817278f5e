package main

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httputil"
	"net/url"
	"os"
	"slices"
	"strings"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
	corev1 "k8s.io/api/core/v1"
)

// apiAddress is where kube-apiserver listens, behind the supervisor. Both have port 6443, because
// the API server publishes its own port as that of the Service `kubernetes`.
const apiAddress = "127.0.0.2"

func cachedCertificateFile(p paths) string { return p.tls("dynamic-cert.json") }

// servingCertificate follows k3s's dynamiclistener: the cached certificate serves as long as it has
// all names and is not about to expire, whichever authority signed it.
func servingCertificate(p paths) (tls.Certificate, error) {
	certificate, err := os.ReadFile(p.tls("serving-kube-apiserver.crt"))
	key, second := os.ReadFile(p.tls("serving-kube-apiserver.key"))
	fresh, third := tls.X509KeyPair(certificate, key)
	if err := errors.Join(err, second, third); err != nil {
		return fresh, err
	}
	var kept corev1.Secret
	if text, err := os.ReadFile(cachedCertificateFile(p)); err == nil && json.Unmarshal(text, &kept) == nil {
		cached, err := tls.X509KeyPair(kept.Data[corev1.TLSCertKey], kept.Data[corev1.TLSPrivateKeyKey])
		if err == nil && !isDue(cached.Leaf) && hasNamesOf(cached.Leaf, fresh.Leaf) {
			return cached, nil
		}
	}
	kept.Data = map[string][]byte{corev1.TLSCertKey: certificate, corev1.TLSPrivateKeyKey: key}
	text, err := json.Marshal(kept)
	if err != nil {
		return fresh, err
	}
	return fresh, writePrivate(cachedCertificateFile(p), text)
}

func hasNamesOf(certificate, other *x509.Certificate) bool {
	names := slices.Clone(other.DNSNames)
	for _, address := range other.IPAddresses {
		names = append(names, address.String())
	}
	return !slices.ContainsFunc(names, func(name string) bool {
		return certificate.VerifyHostname(name) != nil
	})
}

func loadPool(file string) (*x509.CertPool, error) {
	content, err := os.ReadFile(file)
	pool := x509.NewCertPool()
	pool.AppendCertsFromPEM(content)
	return pool, err
}

// apiProxy passes requests on to kube-apiserver, as an authenticating proxy for client certificates.
func apiProxy(p paths) (http.Handler, error) {
	servers, err := loadPool(p.tls("server-ca.crt"))
	clients, second := loadPool(p.tls("client-ca.crt"))
	own, third := tls.LoadX509KeyPair(p.tls("client-auth-proxy.crt"), p.tls("client-auth-proxy.key"))
	trusted := x509.VerifyOptions{Roots: clients, KeyUsages: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth}}
	return &httputil.ReverseProxy{
		// HTTP/1.1, since exec and port-forward upgrade their connection.
		Transport: &http.Transport{
			TLSClientConfig:     &tls.Config{RootCAs: servers, Certificates: []tls.Certificate{own}},
			MaxIdleConnsPerHost: 64, DisableCompression: true,
		},
		ErrorLog: log.New(io.Discard, "", 0),
		ErrorHandler: func(w http.ResponseWriter, _ *http.Request, _ error) {
			http.Error(w, "apiserver not ready", http.StatusServiceUnavailable)
		},
		Rewrite: func(r *httputil.ProxyRequest) {
			r.SetURL(&url.URL{Scheme: "https", Host: apiAddress + ":6443"})
			r.SetXForwarded()
			for name := range r.Out.Header {
				if strings.HasPrefix(name, "X-Remote-") {
					r.Out.Header.Del(name)
				}
			}
			if peers := r.In.TLS.PeerCertificates; len(peers) > 0 {
				if _, err := peers[0].Verify(trusted); err == nil {
					r.Out.Header.Set("X-Remote-User", peers[0].Subject.CommonName)
					r.Out.Header["X-Remote-Group"] = peers[0].Subject.Organization
				}
			}
		},
	}, errors.Join(err, second, third)
}

// listen serves port 6443: k3s's own paths from the start, and the API once it runs.
func (s *supervisor) listen(ctx context.Context) error {
	certificate, err := servingCertificate(s.paths)
	api, second := apiProxy(s.paths)
	if err := errors.Join(err, second); err != nil {
		return err
	}
	shared := net.ListenConfig{Control: func(_, _ string, socket syscall.RawConn) error {
		var refused error
		err := socket.Control(func(fd uintptr) {
			refused = unix.SetsockoptInt(int(fd), unix.SOL_SOCKET, unix.SO_REUSEPORT, 1)
		})
		return errors.Join(err, refused)
	}}
	listener, err := shared.Listen(ctx, "tcp", ":6443")
	if err != nil {
		return err
	}
	server := &http.Server{
		Handler: s.wrap(api), ReadHeaderTimeout: 30 * time.Second, ErrorLog: log.New(io.Discard, "", 0),
		TLSConfig: &tls.Config{Certificates: []tls.Certificate{certificate}, ClientAuth: tls.RequestClientCert},
		// While kube-apiserver does not listen, its address would lead here, and round in circles.
		ConnState: func(connection net.Conn, state http.ConnState) {
			if state == http.StateNew && connection.LocalAddr().String() == apiAddress+":6443" {
				_ = connection.Close()
			}
		},
	}
	go func() { exitOn("supervisor", server.ServeTLS(listener, "", "")) }()
	return nil
}
