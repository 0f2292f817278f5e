package main

import (
	"crypto"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"fmt"
	"math/big"
	"net"
	"os"
	"slices"
	"time"
)

const (
	authorityLife = 10 * 365 * 24 * time.Hour
	leafLife      = 365 * 24 * time.Hour
	// k3s's CertificateRenewDays.
	renewalTime = 120 * 24 * time.Hour
)

// authority signs the certificates of one circle of trust.
type authority struct {
	certificate *x509.Certificate
	key         crypto.Signer
}

func newKey() (*ecdsa.PrivateKey, []byte, error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, nil, err
	}
	der, err := x509.MarshalECPrivateKey(key)
	return key, pem.EncodeToMemory(&pem.Block{Type: "EC PRIVATE KEY", Bytes: der}), err
}

func encodeCertificate(der []byte) []byte {
	return pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})
}

func serial() *big.Int {
	number, err := rand.Int(rand.Reader, new(big.Int).Lsh(big.NewInt(1), 120))
	if err != nil {
		panic(err)
	}
	return number
}

// newAuthority makes a self-signed certificate authority and returns it as PEM.
func newAuthority(name string) (certificate, keyPEM []byte, err error) {
	key, keyPEM, err := newKey()
	if err != nil {
		return nil, nil, err
	}
	template := &x509.Certificate{
		SerialNumber:          serial(),
		Subject:               pkix.Name{CommonName: fmt.Sprintf("k3s-%s@%d", name, time.Now().Unix())},
		NotBefore:             time.Now().Add(-time.Hour),
		NotAfter:              time.Now().Add(authorityLife),
		KeyUsage:              x509.KeyUsageCertSign | x509.KeyUsageDigitalSignature,
		BasicConstraintsValid: true,
		IsCA:                  true,
	}
	der, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	return encodeCertificate(der), keyPEM, err
}

// loadAuthority reads <base>.crt and <base>.key.
func loadAuthority(base string) (*authority, error) {
	certificate, err := os.ReadFile(base + ".crt")
	if err != nil {
		return nil, err
	}
	key, err := os.ReadFile(base + ".key")
	if err != nil {
		return nil, err
	}
	pair, err := tls.X509KeyPair(certificate, key)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", base, err)
	}
	signer, ok := pair.PrivateKey.(crypto.Signer)
	if !ok {
		return nil, fmt.Errorf("%s.key cannot sign", base)
	}
	return &authority{certificate: pair.Leaf, key: signer}, nil
}

// leaf describes a certificate to sign; without hosts it is for clients only.
type leaf struct {
	name   string
	groups []string
	hosts  []string
}

func (a *authority) issue(request leaf) (certificate, keyPEM []byte, err error) {
	key, keyPEM, err := newKey()
	if err != nil {
		return nil, nil, err
	}
	template := &x509.Certificate{
		SerialNumber: serial(),
		Subject:      pkix.Name{CommonName: request.name, Organization: request.groups},
		NotBefore:    time.Now().Add(-time.Hour),
		NotAfter:     time.Now().Add(leafLife),
		KeyUsage:     x509.KeyUsageDigitalSignature | x509.KeyUsageKeyEncipherment,
		ExtKeyUsage:  []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth},
	}
	if len(request.hosts) > 0 {
		template.ExtKeyUsage = append(template.ExtKeyUsage, x509.ExtKeyUsageServerAuth)
	}
	for _, host := range request.hosts {
		if address := net.ParseIP(host); address != nil {
			template.IPAddresses = append(template.IPAddresses, address)
		} else {
			template.DNSNames = append(template.DNSNames, host)
		}
	}
	der, err := x509.CreateCertificate(rand.Reader, template, a.certificate, key.Public(), a.key)
	return encodeCertificate(der), keyPEM, err
}

func isDue(certificate *x509.Certificate) bool {
	return time.Until(certificate.NotAfter) <= renewalTime
}

// fits tells whether k3s keeps a certificate at its start (createClientCertKey in deps.go).
func (a *authority) fits(kept *x509.Certificate, request leaf) bool {
	lacks := func(host string) bool { return kept.VerifyHostname(host) != nil }
	return !isDue(kept) && kept.Subject.CommonName == request.name &&
		slices.Equal(kept.Subject.Organization, request.groups) &&
		!slices.ContainsFunc(request.hosts, lacks) && kept.CheckSignatureFrom(a.certificate) == nil
}

// issueFiles signs and writes <base>.crt and <base>.key, unless those that are there still fit.
func (a *authority) issueFiles(base string, request leaf) error {
	if kept, err := tls.LoadX509KeyPair(base+".crt", base+".key"); err == nil && a.fits(kept.Leaf, request) {
		return nil
	}
	certificate, key, err := a.issue(request)
	if err != nil {
		return err
	}
	if err := writePrivate(base+".key", key); err != nil {
		return err
	}
	return writeFile(base+".crt", certificate, 0o644)
}
