// Package greedy runs statements that want more memory than a node has, beside ordinary ones that must not notice.
package greedy
