/// Whether `a` sorts before `b` with runs of digits taken as numbers: `web.2` before `web.10`.
///
/// Digits sort before other characters; of equal numbers the one with fewer leading zeros comes first.
/// Source: fvbommel/sortorder `natsort.go`.
package func naturallyPrecedes(_ a: String, _ b: String) -> Bool {
  let x = Array(a.utf8)
  let y = Array(b.utf8)
  var i = 0
  var j = 0
  func isDigit(_ byte: UInt8) -> Bool { (48...57).contains(byte) }
  while i < x.count, j < y.count {
    if isDigit(x[i]) != isDigit(y[j]) { return isDigit(x[i]) }
    if !isDigit(x[i]) {
      if x[i] != y[j] { return x[i] < y[j] }
      i += 1
      j += 1
      continue
    }
    let startX = i
    let startY = j
    while i < x.count, x[i] == 48 { i += 1 }
    while j < y.count, y[j] == 48 { j += 1 }
    let zerosX = i - startX
    let zerosY = j - startY
    let digitsX = i
    let digitsY = j
    while i < x.count, isDigit(x[i]) { i += 1 }
    while j < y.count, isDigit(y[j]) { j += 1 }
    if i - digitsX != j - digitsY { return i - digitsX < j - digitsY }
    let numberX = x[digitsX..<i]
    let numberY = y[digitsY..<j]
    if !numberX.elementsEqual(numberY) { return numberX.lexicographicallyPrecedes(numberY) }
    if zerosX != zerosY { return zerosX < zerosY }
  }
  return x.count - i < y.count - j
}

extension Array {
  /// Returns the elements in natural order of `key`. The sort is stable.
  package func sorted(naturallyBy key: (Element) -> String) -> [Element] {
    let keyed = enumerated().map { (place: $0.offset, key: key($0.element), element: $0.element) }
    return keyed.sorted { a, b in
      if naturallyPrecedes(a.key, b.key) { return true }
      if naturallyPrecedes(b.key, a.key) { return false }
      return a.place < b.place
    }.map(\.element)
  }
}
