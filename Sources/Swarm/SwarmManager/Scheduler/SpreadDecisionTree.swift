import SimBase
import SwarmModel

/// A node with its rank for one group of tasks. A lower rank is better; ties go to the lower node ID.
struct RankedCandidateNode: Comparable, Sendable {
  /// The node's rank; lower is better. Three counts are packed into this number. From most to least significant, they
  /// are the recent task failures (if at least five), the service's tasks on the node, and all tasks on the node.
  var rank: UInt64
  /// The node's position in the node set.
  var position: Int32

  static func < (a: RankedCandidateNode, b: RankedCandidateNode) -> Bool {
    a.rank != b.rank ? a.rank < b.rank : a.position < b.position
  }

  /// Computes a node's rank for placing a task; lower is better.
  ///
  /// Recent failures of this service and spec version weigh most, but count only if there are at least five. Ties are
  /// broken by the number of the service's tasks on the node, and then by the node's total number of tasks.
  ///
  /// Source: moby/swarmkit `scheduler.go` (`nodeLess`).
  static func placementRank(recentFailures failures: Int, serviceTaskCount ofService: Int32, totalTaskCount all: Int32)
    -> UInt64
  {
    let bad = failures >= TaskFailureHistory.limit ? UInt64(min(failures, 0xFFF)) : 0
    return bad << 52 | UInt64(clamping: ofService) << 26 | UInt64(clamping: all)
  }
}

/// The candidate nodes for one group of tasks, partitioned by the labels of the spread preferences.
///
/// Each level splits by one label; a missing label counts as empty. A leaf holds the best nodes that pass the filters,
/// at most one per task. Every subtree counts the service's active tasks on all its nodes, usable or not. Subtrees are
/// numbered, and 0 is the root.
///
/// Source: moby/swarmkit `manager/scheduler/decision_tree.go`, `nodeset.go` (`tree`), `nodeheap.go`.
struct SpreadDecisionTree {
  /// A branch of the spread decision tree. It covers the nodes that share the label values on the path from the root.
  struct Subtree {
    /// The number of the service's active tasks on this subtree's nodes.
    var tasks = 0
    /// The child subtrees by label value; empty for a leaf.
    var branches = SortedMap<String, Int>()
    /// The best-ranked nodes of a leaf. Once the leaf is full, the array is a heap whose first element is the worst
    /// node.
    var candidates: [RankedCandidateNode] = []
    /// Whether the scheduler has already placed tasks on this leaf's nodes.
    var isUsed = false
  }

  /// All subtrees, starting with the root.
  private(set) var subtrees = [Subtree()]
  /// The maximum number of candidate nodes in a leaf.
  private let limit: Int

  init(limit: Int) { self.limit = limit }

  /// Returns the index of the leaf for these label values, and creates the leaf if needed. Adds `tasks` to the task
  /// count of every subtree from the root to that leaf.
  mutating func findOrCreateLeaf(labelValues values: [String], addingTaskCount tasks: Int) -> Int {
    var part = 0
    subtrees[part].tasks += tasks
    for value in values {
      if let next = subtrees[part].branches[value] {
        part = next
      } else {
        subtrees.append(Subtree())
        subtrees[part].branches[value] = subtrees.count - 1
        part = subtrees.count - 1
      }
      subtrees[part].tasks += tasks
    }
    return part
  }

  /// Returns whether a leaf can take a candidate node: either the leaf is not full, or the candidate ranks better than
  /// the leaf's worst node.
  func hasRoom(for candidate: RankedCandidateNode, inLeaf leaf: Int) -> Bool {
    subtrees[leaf].candidates.count < limit || candidate.rank < subtrees[leaf].candidates[0].rank
  }

  /// Inserts a node into a leaf that has room for it, replacing the worst node if the leaf is full.
  mutating func insert(_ candidate: RankedCandidateNode, intoLeaf leaf: Int) {
    let count = subtrees[leaf].candidates.count
    if count < limit {
      subtrees[leaf].candidates.append(candidate)
      if count + 1 == limit { subtrees[leaf].candidates.arrangeAsWorstFirstHeap() }
    } else {
      subtrees[leaf].candidates[0] = candidate
      subtrees[leaf].candidates.siftDown(from: 0)
    }
  }

  /// Moves a leaf's candidates out of the tree, so that they can be mutated in place.
  mutating func takeCandidates(fromLeaf leaf: Int) -> [RankedCandidateNode] {
    var lent: [RankedCandidateNode] = []
    swap(&lent, &subtrees[leaf].candidates)
    return lent
  }

  /// Puts back the candidate nodes that `takeCandidates` removed from a leaf, and records that tasks have been placed
  /// on that leaf.
  mutating func putBackCandidates(_ candidates: [RankedCandidateNode], toLeaf leaf: Int) {
    subtrees[leaf].candidates = candidates
    subtrees[leaf].isUsed = true
  }
}

extension [RankedCandidateNode] {
  /// Arranges the array as a heap with the worst node on top.
  fileprivate mutating func arrangeAsWorstFirstHeap() {
    for start in stride(from: count / 2 - 1, through: 0, by: -1) { siftDown(from: start) }
  }

  fileprivate mutating func siftDown(from start: Int) {
    let moved = self[start]
    var parent = start
    while 2 * parent + 1 < count {
      var child = 2 * parent + 1
      if child + 1 < count && self[child] < self[child + 1] { child += 1 }
      if self[child] < moved { break }
      self[parent] = self[child]
      parent = child
    }
    self[parent] = moved
  }
}
