package desired

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"unicode/utf8"

	corev1 "k8s.io/api/core/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/agentspec"
	"github.com/taudaemon/taudaemon/daemon/core/contract"
	"github.com/taudaemon/taudaemon/daemon/sys/usertext"
	"github.com/taudaemon/taudaemon/daemon/tau"
)

const (
	// bundledKernel runs with the built-in signal, and longHoldKernel with a strategy of the user's
	// own. These are their file names in the bundled set.
	bundledKernel  = "v35_integrated.tau"
	longHoldKernel = "v35_long_hold.tau"
	// maxSpecBytes bounds a user's spec before it is parsed. The largest bundled one has 7 KB.
	maxSpecBytes = 64 << 10
	// maxSpecKeys bounds the keys of a user's ConfigMap, because the operator keeps an error for each
	// wrong one. It is well above the nine specs and the most rule files that an agent may have.
	maxSpecKeys = 64
	// ownKernel is the ConfigMap key of a user's kernel, and its file name in the pod. It differs
	// from the bundled kernel's name, so that ledger records show which one ran.
	ownKernel = "kernel.tau"
)

// specsOf returns a copy of set without the bundled kernel that the agent's strategy does not use.
func specsOf(td *v1alpha1.TauDaemon, set map[string]string) map[string]string {
	set = maps.Clone(set)
	if agentspec.OwnStrategy(&td.Spec) {
		delete(set, bundledKernel)
	} else {
		delete(set, longHoldKernel)
	}
	return set
}

// CheckRules proves spec.risk.rules and the rule files in set, and checks that the rules and the specs
// together stay within the ledger's size limits.
func CheckRules(td *v1alpha1.TauDaemon, set map[string]string) error {
	all := slices.Concat(td.Spec.Risk.Rules, agentspec.RuleFiles(set))
	proven, problems := agentspec.ProveRules(all, agentspec.RulesAgent(&td.Spec), "spec.engine.specs")
	if err := problems.Err(agentspec.Origin{}); err != nil {
		return err
	}
	nine := specsOf(td, set)
	maps.DeleteFunc(nine, agentspec.IsRuleFile)
	return agentspec.CheckRulesFit(proven, slices.Collect(maps.Values(nine)))
}

// kernelOf returns the file name of the kernel in a set of specs.
func kernelOf(set map[string]string) string {
	for _, kernel := range []string{ownKernel, longHoldKernel} {
		if _, found := set[kernel]; found {
			return kernel
		}
	}
	return bundledKernel
}

// ReplaceSpecs returns the bundled specs, overridden by the user's specs in own. It rejects what
// the daemon would reject: a spec that package lang does not accept, or one that lacks the streams
// of its contract. The error has one line per problem, with file, line and column where known.
// The result also has the rule files of own, which are left to CheckRules.
func ReplaceSpecs(bundled map[string]string, own *corev1.ConfigMap) (map[string]string, error) {
	if keys := len(own.Data) + len(own.BinaryData); keys > maxSpecKeys {
		return nil, fmt.Errorf("spec.engine.specs: ConfigMap %s: expected at most %d keys, found %d",
			own.Name, maxSpecKeys, keys)
	}
	own = withDecodedFiles(own)
	set := maps.Clone(bundled)
	var errs []error
	supporting := map[string]contract.ID{}
	for id := range contract.Supporting {
		supporting[id.File()] = id
	}
	for _, file := range slices.Sorted(maps.Keys(own.Data)) {
		id, isSupporting := supporting[file]
		switch {
		case file == ownKernel:
			id = contract.Kernel
			delete(set, bundledKernel)
			delete(set, longHoldKernel)
		case agentspec.IsRuleFile(file, own.Data[file]):
			set[file] = own.Data[file]
			continue
		case !isSupporting:
			errs = append(errs, unknownKey(file))
			continue
		}
		set[file] = own.Data[file]
		errs = append(errs, checkSpec(own.Name+"/"+file, own.Data[file], func(info tau.Info) (err error) {
			if isSupporting {
				_, err = id.Bind(info)
			} else {
				_, err = contract.BindKernel(info)
			}
			_, refusal := id.CheckConfigured(info.SpecName, own.Data[file]) // The daemon logs the warning.
			return errors.Join(err, refusal)
		}))
	}
	for _, file := range slices.Sorted(maps.Keys(own.BinaryData)) {
		errs = append(errs, fmt.Errorf("key %s: expected text under data, found bytes under binaryData", file))
	}
	if len(own.Data)+len(own.BinaryData) == 0 {
		errs = append(errs, fmt.Errorf("expected the key %s, or that of a supporting spec or a rule file; "+
			"found no key, so add one or remove spec.engine.specs", ownKernel))
	}
	err := errors.Join(errs...)
	if err == nil {
		err = checkSize(set)
	}
	if err != nil {
		return nil, fmt.Errorf("spec.engine.specs: ConfigMap %s: %w", own.Name, err)
	}
	return set, nil
}

// withDecodedFiles returns a copy of a ConfigMap with its files as the daemon reads them, so that both
// compute the same digests. kubectl stores a file in UTF-16 under binaryData.
func withDecodedFiles(own *corev1.ConfigMap) *corev1.ConfigMap {
	// The daemon decodes the operator's copy again, so no second byte order mark may remain.
	decode := func(content []byte) string { return strings.TrimLeft(string(usertext.Decode(content)), "\ufeff") }
	decoded := &corev1.ConfigMap{ObjectMeta: own.ObjectMeta, Data: map[string]string{}}
	for file, text := range own.Data {
		decoded.Data[file] = decode([]byte(text))
	}
	decoded.BinaryData = maps.Clone(own.BinaryData)
	for file, content := range own.BinaryData {
		if text := decode(content); text != string(content) && utf8.ValidString(text) {
			decoded.Data[file] = text
			delete(decoded.BinaryData, file)
		}
	}
	return decoded
}

// checkSize checks that the specs stay within the ledger's size limits. An agent runs only one
// bundled kernel, so only the larger one is counted.
func checkSize(set map[string]string) error {
	var texts []string
	stateValues := 0
	for file, text := range set {
		if file == longHoldKernel || agentspec.IsRuleFile(file, text) {
			continue
		}
		texts = append(texts, text)
		if err := checkSpec(file, text,
			func(info tau.Info) error { stateValues += len(info.State); return nil }); err != nil {
			return err
		}
	}
	return contract.CheckSize(texts, stateValues)
}

func unknownKey(key string) error {
	return fmt.Errorf("key %s: expected %s, or a file name from %s to %s, or a .tau file with the output ofire",
		key, ownKernel, contract.ID(0).File(), (contract.Supporting - 1).File())
}

// checkSpec validates one spec. name, in the form CONFIGMAP/FILE, identifies it in errors.
func checkSpec(name, text string, bind func(tau.Info) error) error {
	if len(text) > maxSpecBytes {
		return fmt.Errorf("%s: expected at most %d bytes, found %d", name, maxSpecBytes, len(text))
	}
	engine, err := tau.NewEmbedded(name, []byte(text))
	if err != nil {
		return err
	}
	return errors.Join(bind(engine.Info()), engine.Close())
}
