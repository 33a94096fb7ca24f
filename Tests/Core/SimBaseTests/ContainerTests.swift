import SimBase
import Testing

@Suite struct ContainerTests {
  @Test("a sorted map agrees with a dictionary, and its copies keep their contents") func sortedMap() {
    var rng = SeededRNG(seed: 1, label: "map")
    var map = SortedMap<Int, [Int]>()
    var model: [Int: [Int]] = [:]
    for _ in 0..<20 {
      let (mapCopy, modelCopy) = (map, model)
      for step in 0..<100 {
        let key = rng.int(in: 0..<200)
        if rng.randomBool(numerator: 1, denominator: 4) {
          map[key] = nil
          model[key] = nil
        } else {
          map[key, default: []].append(step)
          model[key, default: []].append(step)
          #expect(map[existing: key] == model[key])
        }
        #expect(map[key] == model[key] && map.read(key) { $0.count } == model[key]?.count)
      }
      for (map, model) in [(map, model), (mapCopy, modelCopy)] {
        let keys = model.keys.sorted()
        #expect(map.keys == keys && map.map { $0.key } == keys)
        #expect(map.values == keys.compactMap { model[$0] })
        #expect(map.first?.key == keys.first && map.last?.key == keys.last)
      }
    }
  }

  @Test("a deadline heap yields each key's latest deadline once, by time and then by key") func deadlineHeap() {
    var rng = SeededRNG(seed: 1, label: "heap")
    var heap = DeadlineHeap<Int>()
    var model: [Int: Instant] = [:]
    for _ in 0..<2000 {
      let key = rng.int(in: 0..<12)
      let instant = Instant(nanoseconds: Int64(rng.int(in: 0..<8)))
      switch rng.int(in: 0..<4) {
      case 0:
        heap.cancel(key)
        model[key] = nil
      case 1:
        let due = model.filter { $0.value <= instant }.min { ($0.value, $0.key) < ($1.value, $1.key) }?.key
        let popped = heap.popFirst(upTo: instant)?.key
        #expect(popped == due)
        if let due { model[due] = nil }
      default:
        heap.set(key, to: instant)
        model[key] = instant
      }
      #expect(heap.nextDeadline == model.values.min() && heap.count == model.count)
    }
  }

  @Test("mutating a box leaves its copy unchanged") func box() {
    var box = CopyOnWriteBox([1])
    let copy = box
    box.value.append(2)
    #expect(box.value == [1, 2] && copy.value == [1])
  }
}
