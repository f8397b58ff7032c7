// Package docs runs the commands of README.md and of the pages in docs, so that a reader can type
// them as they are.
//
// The mark of a block in a page says what the block is for:
//
//   - sh: commands. They run in the order of the page, in one shell.
//   - console: commands after "$ ", each with lines that it prints. Numbers may differ, and an
//     ellipsis stands for any text.
//   - console, below a line "<!-- exact -->": the same, but the numbers must be the printed ones.
//     A page takes its figures from such a block.
//   - a file's name after the language, as in `yaml title="push.yaml"`: the file that the text
//     tells the reader to write.
//   - anything else is only looked at.
//
// Each page begins in a fresh copy of the repository, after `make build`. Blocks with kubectl, helm
// or an image need a cluster. Those run in `make e2e`, and all others in `make test-long`.
//
// Begin reading at [Page].
package docs
