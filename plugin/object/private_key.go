package object

import (
	"bytes"
	"crypto/tls"
	"encoding/base64"
	"strings"
)

const certificateStart = "-----BEGIN CERTIFICATE-----"

// HasPrivateKey reports whether a value of a Secret, in base64, has a private key in PEM.
func HasPrivateKey(value string) bool {
	return bytes.Contains(decodeValue(value), []byte("PRIVATE KEY-----"))
}

// HasCertificate is HasPrivateKey for a certificate.
func HasCertificate(value string) bool {
	return bytes.Contains(decodeValue(value), []byte(certificateStart))
}

// decodeValue returns nil for a text that isn't in base64.
func decodeValue(value string) []byte {
	data, err := base64.StdEncoding.DecodeString(value)
	if err != nil {
		return nil
	}
	return data
}

// Certificates are texts that have a certificate in PEM.
type Certificates [][]byte

// Add collects those in any part of a value, such as an object. They may be in base64.
func (c *Certificates) Add(value any) {
	switch v := value.(type) {
	case map[string]any:
		for _, inner := range v {
			c.Add(inner)
		}
	case []any:
		for _, inner := range v {
			c.Add(inner)
		}
	case string:
		if strings.Contains(v, certificateStart) {
			*c = append(*c, []byte(v))
		} else if HasCertificate(v) {
			*c = append(*c, decodeValue(v))
		}
	}
}

// Has reports whether a value of a Secret is a certificate, or the private key of one of these.
func (c Certificates) Has(value string) bool {
	if HasPrivateKey(value) {
		return c.Covers(value)
	}
	return HasCertificate(value)
}

// Covers reports whether one of the certificates belongs to the private key in a value of a Secret.
func (c Certificates) Covers(value string) bool {
	for _, certificate := range c {
		if _, err := tls.X509KeyPair(certificate, decodeValue(value)); err == nil {
			return true
		}
	}
	return false
}
