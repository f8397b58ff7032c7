package main

import (
	"bytes"
	"crypto"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/sha256"
	"crypto/x509"
	"encoding/base64"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/layout"
	"github.com/secure-systems-lab/go-securesystemslib/dsse"
	"github.com/secure-systems-lab/go-securesystemslib/encrypted"
	bundle "github.com/sigstore/protobuf-specs/gen/pb-go/bundle/v1"
	common "github.com/sigstore/protobuf-specs/gen/pb-go/common/v1"
	envelope "github.com/sigstore/protobuf-specs/gen/pb-go/dsse"
	"google.golang.org/protobuf/encoding/protojson"
)

// Signatures are Sigstore bundles, which cosign verifies. The types of an image's signature are
// those that `cosign sign --key` writes.
const (
	bundleType    = "application/vnd.dev.sigstore.bundle.v0.3+json"
	statementType = "application/vnd.in-toto+json"
	predicateType = "https://sigstore.dev/cosign/sign/v1"
)

// readKey reads a private key that `cosign generate-key-pair` or `openssl genpkey` has made.
func readKey(file, password string) (*ecdsa.PrivateKey, error) {
	content, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	block, _ := pem.Decode(content)
	if block == nil {
		return nil, fmt.Errorf("%s: expected a private key in PEM", file)
	}
	if block.Type == "ENCRYPTED SIGSTORE PRIVATE KEY" {
		block.Bytes, err = encrypted.Decrypt(block.Bytes, []byte(password))
		if err != nil {
			return nil, fmt.Errorf("%s: COSIGN_PASSWORD does not open it: %w", file, err)
		}
	}
	parsed, err := x509.ParsePKCS8PrivateKey(block.Bytes)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", file, err)
	}
	key, ok := parsed.(*ecdsa.PrivateKey)
	if !ok || key.Curve != elliptic.P256() {
		return nil, fmt.Errorf("%s: expected an ECDSA key on the curve P-256, found %T", file, parsed)
	}
	return key, nil
}

// sign returns the digest of content and its signature. Without randomness the signature is
// deterministic (RFC 6979).
func (r *release) sign(content []byte) (digest, signature []byte, err error) {
	sum := sha256.Sum256(content)
	signature, err = r.key.Sign(nil, sum[:], crypto.SHA256)
	return sum[:], signature, err
}

// encode completes a bundle with the hint by which a verifier finds the public key.
func (r *release) encode(b *bundle.Bundle) ([]byte, error) {
	public, err := x509.MarshalPKIXPublicKey(r.key.Public())
	if err != nil {
		return nil, err
	}
	sum := sha256.Sum256(public)
	b.MediaType = bundleType
	b.VerificationMaterial = &bundle.VerificationMaterial{Content: &bundle.VerificationMaterial_PublicKey{
		PublicKey: &common.PublicKeyIdentifier{Hint: base64.StdEncoding.EncodeToString(sum[:])},
	}}
	text, err := protojson.Marshal(b)
	if err != nil {
		return nil, err
	}
	var out bytes.Buffer
	err = json.Compact(&out, text) // protojson varies its spaces on purpose
	return out.Bytes(), err
}

// signManifest adds a signature to a layout, as an artifact that refers to the signed manifest.
func (r *release) signManifest(in layout.Path, signed v1.Descriptor) error {
	if r.key == nil {
		return nil
	}
	statement, err := json.Marshal(map[string]any{
		"_type":         "https://in-toto.io/Statement/v1",
		"subject":       []any{map[string]any{"digest": map[string]string{signed.Digest.Algorithm: signed.Digest.Hex}}},
		"predicateType": predicateType,
		"predicate":     map[string]any{},
	})
	if err != nil {
		return err
	}
	_, signature, err := r.sign(dsse.PAE(statementType, statement))
	if err != nil {
		return err
	}
	content, err := r.encode(&bundle.Bundle{Content: &bundle.Bundle_DsseEnvelope{DsseEnvelope: &envelope.Envelope{
		Payload: statement, PayloadType: statementType, Signatures: []*envelope.Signature{{Sig: signature}},
	}}})
	if err != nil {
		return err
	}
	_, err = addArtifact(in, v1.Manifest{
		ArtifactType: bundleType,
		Config:       v1.Descriptor{MediaType: "application/vnd.oci.empty.v1+json"},
		Layers:       []v1.Descriptor{{MediaType: bundleType}},
		Subject:      &v1.Descriptor{MediaType: signed.MediaType, Size: signed.Size, Digest: signed.Digest},
		Annotations: map[string]string{
			"dev.sigstore.bundle.content":       "dsse-envelope",
			"dev.sigstore.bundle.predicateType": predicateType,
			"org.opencontainers.image.created":  r.created.Format(time.RFC3339),
		},
	}, []byte("{}"), content, nil)
	return err
}

// checksums writes SHA256SUMS of all files next to the OCI layouts, and its signature.
func (r *release) checksums() error {
	files, err := os.ReadDir(r.out)
	if err != nil {
		return err
	}
	var sums strings.Builder
	for _, f := range files {
		if f.IsDir() {
			continue
		}
		content, err := os.ReadFile(filepath.Join(r.out, f.Name()))
		if err != nil {
			return err
		}
		fmt.Fprintf(&sums, "%x  %s\n", sha256.Sum256(content), f.Name())
	}
	if err := r.write("SHA256SUMS", []byte(sums.String())); err != nil || r.key == nil {
		return err
	}
	digest, signature, err := r.sign([]byte(sums.String()))
	if err != nil {
		return err
	}
	signed, err := r.encode(&bundle.Bundle{
		Content: &bundle.Bundle_MessageSignature{MessageSignature: &common.MessageSignature{
			MessageDigest: &common.HashOutput{Algorithm: common.HashAlgorithm_SHA2_256, Digest: digest},
			Signature:     signature,
		}},
	})
	if err != nil {
		return err
	}
	return r.write("SHA256SUMS.sigstore.json", signed)
}
