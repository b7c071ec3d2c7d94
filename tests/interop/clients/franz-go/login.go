package main

import (
	"os"
	"strings"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl/plain"
	"github.com/twmb/franz-go/pkg/sasl/scram"
)

// login returns the options for SASL that the variables LOGIN and MECHANISM ask for.
func login() []kgo.Opt {
	user, password, found := strings.Cut(os.Getenv("LOGIN"), ":")
	if !found {
		return nil
	}
	mechanism := plain.Auth{User: user, Pass: password}.AsMechanism()
	switch os.Getenv("MECHANISM") {
	case "SCRAM-SHA-256":
		mechanism = scram.Auth{User: user, Pass: password}.AsSha256Mechanism()
	case "SCRAM-SHA-512":
		mechanism = scram.Auth{User: user, Pass: password}.AsSha512Mechanism()
	}
	return []kgo.Opt{kgo.SASL(mechanism)}
}
