import EngineTypes

extension JSON {
  /// The value at keys that are joined by dots. Setting it creates the objects on the way.
  subscript(path path: String) -> JSON {
    get { path.split(separator: ".").reduce(self) { $0[String($1)] } }
    set {
      let keys = path.split(separator: ".", maxSplits: 1).map(String.init)
      var value = keys.count == 1 ? newValue : self[keys[0]]
      if keys.count > 1 { value[path: keys[1]] = newValue }
      self = .object((fields ?? []).filter { $0.key != keys[0] } + [Field(keys[0], value)])
    }
  }
}
