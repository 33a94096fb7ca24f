import Engine
import EngineTypes
import SimBase
import SwarmNode

/// Handles `docker load`: streams the names of the loaded images, or an error. Clients treat each HTTP chunk of the
/// response as one line.
struct ImageLoadOperation: PendingAPIOperation {
  let archive: [UInt8]

  mutating func begin(_ context: inout APIResponseWriter, on node: inout SwarmNode) {
    context.beginStream(headers: [HTTPHeader("Content-Type", "application/json")])
    let now = context.now
    do throws(ImageArchiveReader.LoadError) {
      for (image, names) in try ImageArchiveReader(archive, for: node.engine).images {
        node.mutateEngine(at: now) { engine, out in
          engine.storeImage(image)
          for name in names { engine.assignTag(to: image.id, reference: name, at: now) }
          engine.emitEvent("load", ofImage: image.id, at: now, into: &out)
        }
        for name in names {
          context.sendBody(ImageTransferProgressMessage.encodeStreamText("Loaded image: \(name.familiar)\n"))
        }
        if names.isEmpty {
          context.sendBody(ImageTransferProgressMessage.encodeStreamText("Loaded image ID: sha256:\(image.id)\n"))
        }
      }
    } catch {
      context.sendBody(ImageTransferProgressMessage.encodeError(error.message))
    }
    context.finishStream()
  }

  mutating func handleEvent(
    _ operationEvent: APIOperationEvent, _ context: inout APIResponseWriter, on node: inout SwarmNode
  ) {}
}
