import SimBase
import SwarmModel

/// The facts about a node that the world reads at almost every event.
///
/// Code that is not optimised copies the whole node to call one of its getters. This module reads them in place.
package struct NodeSummary: Sendable {
  package let isManager: Bool
  package let isLeading: Bool
  package let raftMemberCount: Int
  package let clusterID: ClusterID?
  package let announcesForeignAddress: Bool

  package init(ofNodeAt node: UnsafePointer<SwarmNode>) {
    isManager = node.pointee.isManager
    isLeading = node.pointee.isLeading
    raftMemberCount = node.pointee.raftMemberCount
    clusterID = node.pointee.clusterID
    announcesForeignAddress = node.pointee.announcesForeignAddress
  }
}
