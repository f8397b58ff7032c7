package main

import (
	"context"
	"fmt"
	"log"
	"os"

	"github.com/taudaemon/taudaemon/hack/programs"
)

func main() {
	log.SetFlags(0)
	log.SetPrefix("programs: ")
	sets := map[string]*programs.Set{}
	names := []string{}
	for _, set := range programs.All {
		sets[set.Name()] = set
		names = append(names, set.Name())
	}
	for _, name := range os.Args[1:] {
		if sets[name] == nil {
			log.Fatalf("expected one of %v, got %q", names, name)
		}
		found, err := sets[name].Find(context.Background())
		if err != nil {
			log.Fatalf("%s: %v", name, err)
		}
		log.Printf("%s: from %s, in %s", name, found.Source, found.Dir)
		fmt.Println(found.Dir)
	}
}
