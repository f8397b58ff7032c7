package witness

import (
	"fmt"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/witness/witnesstest"
)

// TestHeadIsAcceptedOnlyWithSignatureAndProof checks that the operator accepts only a signed head
// that extends the last one.
func TestHeadIsAcceptedOnlyWithSignatureAndProof(t *testing.T) {
	for name, test := range map[string]struct {
		change func(*Case)
		want   Outcome
		reason string
	}{
		"the next head, proven": {func(*Case) {}, Accepted, ""},
		"the same head again, without a proof": {func(c *Case) {
			c.Head = c.Before
			c.Proof = nil
		}, Accepted, ""},
		"the first head of all, without a proof": {func(c *Case) {
			c.Before = nil
			c.Proof = nil
		}, Accepted, ""},
		"the first head where no key was pinned yet": {func(c *Case) {
			c.Before.Key = ""
			c.Before.Signature = ""
		}, Accepted, ""},

		"a proof from another size": {func(c *Case) { c.Proof = ours().Prove(8, 20) }, Unproven, ReasonProofPending},
		"no proof":                  {func(c *Case) { c.Proof = nil }, Unproven, ReasonProofPending},
		"no signature":              {func(c *Case) { c.Head.Signature = "" }, Unproven, ReasonProofPending},
		"no key":                    {func(c *Case) { c.Head.Key = "" }, Unproven, ReasonProofPending},
		"no proof in the third report that was asked for one": {func(c *Case) {
			c.Proof = nil
			c.Waited = 2
		}, Unproven, ReasonProofPending},
		"no proof in the fourth": {func(c *Case) {
			c.Proof = nil
			c.Waited = 3
		}, Rejected, ReasonProofMissing},
		"no signature in the fourth": {func(c *Case) {
			c.Head.Signature = ""
			c.Waited = 3
		}, Rejected,
			ReasonProofMissing},
		"a first head without a signature, again and again": {func(c *Case) {
			c.Before = nil
			c.Head.Signature = ""
			c.Waited = 3
		}, Rejected,
			ReasonProofMissing},
		"a proof that comes late": {func(c *Case) { c.Waited = 9 }, Accepted, ""},
		"a shorter ledger": {func(c *Case) {
			c.Head = ours().Head(9)
			c.Proof = ours().Prove(9, 9)
		},
			Rejected, ReasonRollback},
		"a shorter ledger without a proof": {func(c *Case) {
			c.Head = ours().Head(9)
			c.Proof = nil
		}, Rejected,
			ReasonRollback},
		"an older head, unsigned": {func(c *Case) {
			c.Head = ours().Head(9)
			c.Proof = nil
			c.Head.Signature = ""
		}, Unproven, ReasonProofPending},
		"another head at the same size": {func(c *Case) { c.Head = fork(7, 10).Head(10) }, Rejected, ReasonForked},
		"a fork before what was witnessed, with its own proof": {func(c *Case) {
			f := fork(7, 20)
			c.Head = f.Head(20)
			c.Proof = f.Prove(10, 20)
		}, Rejected, ReasonProofInvalid},
		"a fork after it": {func(c *Case) {
			f := fork(12, 20)
			c.Head = f.Head(20)
			c.Proof = f.Prove(10, 20)
		}, Accepted, ""},
		"a fork with the proof of the true ledger": {func(c *Case) { c.Head = fork(7, 20).Head(20) }, Rejected,
			ReasonProofInvalid},
		"a hash of the proof changed": {func(c *Case) { c.Proof.Hashes[1] = ours().Prove(1, 2).Hashes[0] }, Rejected,
			ReasonProofInvalid},
		"a hash of the proof left out": {func(c *Case) { c.Proof.Hashes = c.Proof.Hashes[1:] }, Rejected,
			ReasonProofInvalid},
		"a hash too many": {func(c *Case) { c.Proof.Hashes = append(c.Proof.Hashes, c.Proof.Hashes[0]) },
			Rejected, ReasonProofInvalid},
		"an endless proof": {func(c *Case) { c.Proof.Hashes = make([]string, 1<<16) }, Rejected,
			ReasonProofInvalid},
		"a proof that is no base64": {func(c *Case) { c.Proof.Hashes[0] = "!" }, Rejected, ReasonProofInvalid},

		"a signature of another head": {func(c *Case) { c.Head.Signature = ours().Head(19).Signature }, Rejected,
			ReasonSignatureInvalid},
		"a head that the signature is not of": {func(c *Case) { c.Head.Head = ours().Head(19).Head }, Rejected,
			ReasonSignatureInvalid},
		"a root that the signature is not of": {func(c *Case) { c.Head.Root = ours().Head(19).Root }, Rejected,
			ReasonSignatureInvalid},
		"a size that the signature is not of": {func(c *Case) { c.Head.Size = 21 }, Rejected, ReasonSignatureInvalid},
		"another key's signature": {func(c *Case) { c.Head.Signature = keyed("thief").Head(20).Signature }, Rejected,
			ReasonSignatureInvalid},
		"two signatures in one": {func(c *Case) {
			c.Head.Signature += "\n— " + c.Head.Origin + " " + c.Head.Signature
		}, Rejected, ReasonSignatureInvalid},
		"a signature that is none": {func(c *Case) { c.Head.Signature = "x" }, Rejected, ReasonSignatureInvalid},
		"a key that is none":       {func(c *Case) { c.Head.Key = "x" }, Rejected, ReasonSignatureInvalid},
		"a key of another origin": {func(c *Case) { c.Head.Key = witnesstest.New("b").Grow(1).Head(1).Key }, Rejected,
			ReasonSignatureInvalid},
		"another key, signed by itself": {func(c *Case) { c.Head = keyed("thief").Head(20) }, Rejected,
			ReasonKeyChanged},
		"another key, signed for by itself": {func(c *Case) {
			b := keyed("thief")
			r := b.Rotate("thief")
			c.Head = b.Head(20)
			c.Head.Rotation = r
		}, Rejected, ReasonKeyChanged},
		"another key, signed for by the old": {func(c *Case) {
			b := ours()
			r := b.Rotate("next")
			c.Head = b.Head(20)
			c.Head.Rotation = r
		},
			Accepted, ""},
		"a rotation to yet another": {func(c *Case) {
			b := ours()
			r := b.Rotate("next")
			b.SetKey("thief")
			c.Head = b.Head(20)
			c.Head.Rotation = r
		}, Rejected, ReasonKeyChanged},
		"a rotation, but rolled back": {func(c *Case) {
			b := ours()
			r := b.Rotate("next")
			c.Head = b.Head(9)
			c.Head.Rotation = r
		}, Rejected,
			ReasonRollback},
		"a rotation over two keys": {func(c *Case) {
			b := ours()
			b.Rotate("next")
			r := b.Rotate("third")
			c.Head = b.Head(20)
			c.Head.Rotation = r
		}, Rejected, ReasonKeyChanged},
		"the same key, with a rotation of old": {func(c *Case) { c.Head.Rotation = "AAAA" }, Accepted, ""},

		"another ledger": {func(c *Case) { c.Head = other().Head(20) }, Rejected, ReasonNewOrigin},
		"another ledger, accepted": {func(c *Case) {
			c.Head = other().Head(3)
			c.Proof = nil
			c.AcceptOrigin = c.Head.Origin
		},
			Accepted, ""},
		"another ledger than the accepted": {func(c *Case) {
			c.Head = other().Head(20)
			c.AcceptOrigin = witnesstest.New("third").Origin
		},
			Rejected, ReasonNewOrigin},
		"an accepted one, unsigned": {func(c *Case) {
			c.Head = other().Head(20)
			c.AcceptOrigin = c.Head.Origin
			c.Head.Signature = "AAAAAAAA"
		}, Rejected, ReasonSignatureInvalid},
		"what was accepted, now rolled back": {func(c *Case) {
			c.Head = ours().Head(9)
			c.AcceptOrigin = c.Head.Origin
		}, Rejected,
			ReasonRollback},
		"a restored copy that has all": {func(c *Case) { c.Head = restored(15).Head(16) }, Rejected, ReasonNewOrigin},

		"no record":                 {func(c *Case) { c.Head.Size = 0 }, Rejected, ReasonMalformed},
		"a size below nothing":      {func(c *Case) { c.Head.Size = -1 }, Rejected, ReasonMalformed},
		"a size beyond all ledgers": {func(c *Case) { c.Head.Size = 1 << 53 }, Rejected, ReasonMalformed},
		"a root in capitals": {func(c *Case) { c.Head.Root = strings.ToUpper(c.Head.Root) }, Rejected,
			ReasonMalformed},
		"a head cut short":       {func(c *Case) { c.Head.Head = c.Head.Head[:62] }, Rejected, ReasonMalformed},
		"an anchor that is none": {func(c *Case) { c.Before.Root = "" }, Rejected, ReasonAnchorUnreadable},
	} {
		t.Run(name, func(t *testing.T) {
			c := Case{Before: ours().Head(10), Head: ours().Head(20), Proof: ours().Prove(10, 20)}
			test.change(&c)
			got := Judge(c)
			if got.Outcome != test.want || got.Reason != test.reason {
				t.Fatalf("expected outcome %d %s, found %d %s: %s",
					test.want, test.reason, got.Outcome, got.Reason, got.Message())
			}
			if got.Outcome != Accepted && (got.Expected == "" || got.Found == "" || len(got.Message()) > 1024) {
				t.Errorf("expected what was expected and found, in at most 1,024 bytes, found %q", got.Message())
			}
		})
	}
}

func TestRefusalOfAnotherLedgerSaysWhatWouldBeLost(t *testing.T) {
	for name, test := range map[string]struct {
		book *witnesstest.Book
		size int64
		ask  int64
		want string
	}{
		"restored from a backup after the witnessed head": {restored(15), 16, 10,
			"which contains the witnessed records"},
		"restored from a backup at the witnessed head": {restored(10), 11, 10,
			"which contains the witnessed records"},
		"restored from a backup before the witnessed head": {restored(8).Grow(30), 30, 10, "which does not contain"},
		"restored from a backup that is shorter":           {restored(8), 9, 10, "too short"},
		"without a proof":                                  {restored(15), 16, 0, "with no proof"},
		"something else":                                   {other(), 20, 10, "which does not contain"},
		"something else of the same size":                  {other(), 10, 10, "which does not contain"},
	} {
		t.Run(name, func(t *testing.T) {
			v := Judge(Case{
				Before: ours().Head(10),
				Head:   test.book.Head(test.size),
				Proof:  test.book.Prove(test.ask, test.size),
			})
			if v.Reason != ReasonNewOrigin || !strings.Contains(v.Found, test.want) {
				t.Errorf("expected a refusal of the origin that says %q, found %s: %s",
					test.want, v.Reason, v.Message())
			}
		})
	}
}

func TestTwoCopiesNeverBothPassAsTheOriginal(t *testing.T) {
	// The original was witnessed. Two copies were restored from one backup of it, and one was
	// accepted.
	first := restored(15)
	second := restored(15)
	original := ours()
	second.Origin = witnesstest.New("second copy").Origin
	second.SetKey("second copy")
	c := Case{Before: ours().Head(10), AcceptOrigin: first.Origin, Head: first.Head(16), Proof: first.Prove(10, 16)}
	if v := Judge(c); v.Outcome != Accepted {
		t.Fatal(v.Message())
	}
	// From here on neither the other copy nor the original comes back.
	c.Before = c.Head
	for name, b := range map[string]*witnesstest.Book{"the other copy": second.Grow(20), "the original": original} {
		c.Head = b.Head(20)
		c.Proof = b.Prove(16, 20)
		if v := Judge(c); v.Outcome != Rejected || v.Reason != ReasonNewOrigin {
			t.Errorf("%s: expected %s, found %s", name, ReasonNewOrigin, v.Reason)
		}
	}
}

func TestRefusalStandsUntilALaterBootOrAnAcceptedOrigin(t *testing.T) {
	rollback := &v1alpha1.RejectedHead{Origin: "o", Epoch: 4, Reason: ReasonRollback}
	origin := &v1alpha1.RejectedHead{Origin: "p", Epoch: 4, Reason: ReasonNewOrigin}
	for name, test := range map[string]struct {
		refused *v1alpha1.RejectedHead
		epoch   int64
		accept  string
		want    bool
	}{
		"none":            {nil, 4, "", false},
		"the same boot":   {rollback, 4, "", true},
		"an earlier boot": {rollback, 3, "", true},
		"a later boot":    {rollback, 5, "", false},
		"a rollback is not accepted by its origin": {rollback, 4, "o", true},
		"an origin that is accepted":               {origin, 4, "p", false},
		"another origin is accepted":               {origin, 4, "q", true},
	} {
		if got := StillRejected(test.refused, test.epoch, test.accept); got != test.want {
			t.Errorf("%s: expected %t, found %t", name, test.want, got)
		}
	}
}

// TestOnlyTrueExtensionsAreAccepted draws two ledgers with a common beginning, a known head of one,
// and a report of either with any proof. Only a head that provably continues the known one may be
// accepted.
func TestOnlyTrueExtensionsAreAccepted(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		const most = 70
		a := witnesstest.New("a").Grow(most)
		parts := rapid.Int64Range(0, most).Draw(rt, "they part after")
		b := a.Cut(parts)
		for b.Size() < most {
			b.Append(fmt.Sprintf("other %d", b.Size()))
		}
		known := rapid.Int64Range(1, most).Draw(rt, "known")
		size := rapid.Int64Range(1, most).Draw(rt, "size")
		from := rapid.Int64Range(1, most).Draw(rt, "from")
		shown := a
		proves := a
		if rapid.Bool().Draw(rt, "the other's head") {
			shown = b
		}
		if rapid.Bool().Draw(rt, "the other's proof") {
			proves = b
		}
		c := Case{Before: a.Head(known), Head: shown.Head(size), Waited: rapid.IntRange(0, 4).Draw(rt, "waited")}
		if rapid.IntRange(0, 9).Draw(rt, "with a proof") > 0 {
			c.Proof = proves.Prove(from, size)
		}

		continues := size >= known && (shown == a || known <= parts)
		asked := c.Proof != nil && from == known
		// Within the common beginning both ledgers have the same proofs.
		proven := size == known || asked && (proves == shown || size <= parts)
		got := Judge(c)
		switch {
		case continues && proven:
			if got.Outcome != Accepted {
				rt.Fatalf("a true extension: found %s: %s", got.Reason, got.Message())
			}
		case got.Outcome == Accepted:
			rt.Fatalf("accepted: known %d, size %d, from %d, they part after %d", known, size, from, parts)
		case size > known && !asked && c.Waited < MaxUnproven:
			if got.Outcome != Unproven {
				rt.Fatalf("without the proof that was asked for: expected Unproven, found %s: %s",
					got.Reason, got.Message())
			}
		case got.Outcome != Rejected:
			rt.Fatalf("expected a refusal, found %d", got.Outcome)
		}
	})
}

// TestNothingThatWasWitnessedCanBeUnsaid draws what a daemon reports, and keeps accepted heads as
// the operator does.
func TestNothingThatWasWitnessedCanBeUnsaid(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		lines := []*witnesstest.Book{witnesstest.New("a").Grow(1)}
		var known *v1alpha1.LedgerReport
		var line *witnesstest.Book // that known is a head of
		rt.Repeat(map[string]func(*rapid.T){
			"grow": func(rt *rapid.T) {
				b := rapid.SampledFrom(lines).Draw(rt, "ledger")
				b.Append(fmt.Sprintf("%p %d", b, b.Size()))
			},
			"fork": func(rt *rapid.T) {
				b := rapid.SampledFrom(lines).Draw(rt, "ledger")
				if len(lines) < 4 {
					lines = append(lines, b.Cut(rapid.Int64Range(1, b.Size()).Draw(rt, "at")))
				}
			},
			"report": func(rt *rapid.T) {
				b := rapid.SampledFrom(lines).Draw(rt, "ledger")
				size := rapid.Int64Range(1, b.Size()).Draw(rt, "size")
				from := size
				if known != nil {
					from = known.Size
				}
				v := Judge(Case{Before: known, Head: b.Head(size), Proof: b.Prove(from, size)})
				if v.Outcome != Accepted {
					return
				}
				if known != nil && (size < known.Size || b.Head(known.Size).Root != known.Root) {
					rt.Fatalf("%d records of another past were accepted after %d", size, known.Size)
				}
				known = b.Head(size)
				line = b
			},
			"": func(rt *rapid.T) {
				if known == nil {
					return
				}
				// The true ledger must be accepted at any time.
				v := Judge(Case{
					Before: known,
					Head:   line.Head(line.Size()),
					Proof:  line.Prove(known.Size, line.Size()),
				})
				if v.Outcome != Accepted {
					rt.Fatalf("the true ledger was not accepted: %s", v.Message())
				}
			},
		})
	})
}

func FuzzJudge(f *testing.F) {
	h := ours().Head(20)
	p := ours().Prove(10, 20)
	f.Add(h.Origin, h.Size, h.Head, h.Root, h.Key, h.Signature, "", p.From, strings.Join(p.Hashes, " "))
	f.Add("a", int64(3), "", "", "a+00000000+AA==", "\n", "x", int64(0), "")
	f.Fuzz(func(
		t *testing.T, origin string, size int64, head, root, key, signature, rotation string, from int64, hashes string,
	) {
		c := Case{
			Before: ours().Head(10),
			Proof:  &v1alpha1.ConsistencyProof{From: from, Hashes: strings.Fields(hashes)},
			Head: &v1alpha1.LedgerReport{
				Origin:    origin,
				Size:      size,
				Head:      head,
				Root:      root,
				Key:       key,
				Signature: signature,
				Rotation:  rotation,
			},
		}
		if v := Judge(c); v.Outcome == Accepted && (*c.Head != signedAs(c.Head)) {
			t.Errorf("accepted: %+v", c.Head)
		}
	})
}

// signedAs returns the one head of that size that the key of ours has signed.
func signedAs(r *v1alpha1.LedgerReport) v1alpha1.LedgerReport {
	if r.Size < 1 || r.Size > 20 {
		return v1alpha1.LedgerReport{}
	}
	h := *ours().Head(r.Size)
	h.ShortHead = ""
	h.Rotation = r.Rotation
	return h
}

func ours() *witnesstest.Book { return witnesstest.New("a").Grow(20) }

// other returns an unrelated ledger.
func other() *witnesstest.Book {
	b := witnesstest.New("b")
	for b.Size() < 20 {
		b.Append(fmt.Sprintf("other %d", b.Size()))
	}
	return b
}

// fork returns a ledger with the first at records of ours, and other records after them.
func fork(at, size int64) *witnesstest.Book {
	b := ours().Cut(at)
	for b.Size() < size {
		b.Append(fmt.Sprintf("forged %d", b.Size()))
	}
	return b
}

// keyed returns ours, signed by another key.
func keyed(name string) *witnesstest.Book {
	b := ours()
	b.SetKey(name)
	return b
}

// restored returns what taud ledger restore makes of a backup of the first at records. It adds the
// record that begins a new lineage.
func restored(at int64) *witnesstest.Book {
	b := ours().Cut(at)
	b.Append(fmt.Sprintf("restored at %d", at))
	b.Origin = witnesstest.New("a copy").Origin
	b.SetKey("a copy")
	return b
}
