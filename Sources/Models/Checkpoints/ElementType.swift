import Tensor

/// The element types of stored tensors.
///
/// Raw values are PyTorch's names of the types.
package enum ElementType: String, Sendable, Codable, Hashable, CaseIterable {
    case float32, float16, bfloat16, float64
    case int8, int16, int32, int64
    case uint8, uint16, uint32, uint64
    case bool
    case complex64, complex128

    /// Bytes of an element, and what safetensors, numpy and torch's storages call the type; nil where they lack it.
    private var names: (byteCount: Int, safetensors: String?, numpy: String?, torch: String?) {
        switch self {
        case .float32: (4, "F32", "<f4", "Float")
        case .float16: (2, "F16", "<f2", "Half")
        case .bfloat16: (2, "BF16", nil, "BFloat16")
        case .float64: (8, "F64", "<f8", "Double")
        case .int8: (1, "I8", "|i1", "Char")
        case .int16: (2, "I16", "<i2", "Short")
        case .int32: (4, "I32", "<i4", "Int")
        case .int64: (8, "I64", "<i8", "Long")
        case .uint8: (1, "U8", "|u1", "Byte")
        case .uint16: (2, "U16", "<u2", nil)
        case .uint32: (4, "U32", "<u4", nil)
        case .uint64: (8, "U64", "<u8", nil)
        case .bool: (1, "BOOL", "|b1", "Bool")
        case .complex64: (8, "C64", "<c8", "ComplexFloat")
        case .complex128: (16, nil, "<c16", "ComplexDouble")
        }
    }

    package var byteCount: Int { names.byteCount }

    /// Whether the elements are integers. Booleans count as 0 and 1.
    package var isInteger: Bool { !isComplex && ![.float32, .float16, .bfloat16, .float64].contains(self) }

    package var isComplex: Bool { self == .complex64 || self == .complex128 }

    /// The name in a safetensors header, or nil for the one type that the format lacks.
    package var safetensorsName: String? { names.safetensors }

    /// What numpy calls the little-endian type, or nil for the one that it lacks.
    var numpyDescription: String? { names.numpy }

    init?(safetensorsName: String) { self.init { $0.safetensors == safetensorsName } }

    /// The type behind a storage class of torch, `FloatStorage` and so on.
    init?(torchStorage: String) { self.init { $0.torch.map { $0 + "Storage" } == torchStorage } }

    /// The type behind numpy's kind letter and size, `f4` and so on.
    init?(numpyCode code: String) {
        self.init { $0.numpy.map { String($0.dropFirst()) } == (code == "?" ? "b1" : code) }
    }

    private init?(
        where isMeant: ((byteCount: Int, safetensors: String?, numpy: String?, torch: String?)) -> Bool
    ) {
        guard let type = Self.allCases.first(where: { isMeant($0.names) }) else { return nil }
        self = type
    }

    /// The type behind an attribute of the torch module, aliases included.
    init?(torchName: String) {
        let aliases: [String: ElementType] = [
            "float": .float32, "double": .float64, "half": .float16, "long": .int64, "int": .int32,
            "short": .int16,
            "cfloat": .complex64, "cdouble": .complex128,
        ]
        guard let type = aliases[torchName] ?? Self(rawValue: torchName) else { return nil }
        self = type
    }
}

/// Conversions between stored elements and the types that programs compute with.
enum ElementConversion {
    /// Widens little-endian elements of a real type to Float32.
    static func widen(
        _ source: UnsafeRawBufferPointer, _ type: ElementType, into target: UnsafeMutablePointer<Float>
    ) {
        switch type {
        case .float32:
            guard let base = source.baseAddress else { return }
            UnsafeMutableRawPointer(target).copyMemory(from: base, byteCount: source.count)
        case .float16: HalfPrecision.ieee.widen(source, into: target)
        case .bfloat16: HalfPrecision.bfloat16.widen(source, into: target)
        case .float64: StoredElements.narrow(source, into: target)
        case .int8: map(source, Int8.self, into: target) { Float($0) }
        case .int16: map(source, Int16.self, into: target) { Float($0) }
        case .int32: map(source, Int32.self, into: target) { Float($0) }
        case .int64: map(source, Int64.self, into: target) { Float($0) }
        case .uint8: map(source, UInt8.self, into: target) { Float($0) }
        case .uint16: map(source, UInt16.self, into: target) { Float($0) }
        case .uint32: map(source, UInt32.self, into: target) { Float($0) }
        case .uint64: map(source, UInt64.self, into: target) { Float($0) }
        case .bool: map(source, UInt8.self, into: target) { $0 == 0 ? 0 : 1 }
        case .complex64, .complex128: preconditionFailure("complex elements have no Float32 value")
        }
    }

    /// Little-endian elements as Double, exact but for 64-bit integers beyond 2^53; nil for complex types.
    static func doubles(_ source: UnsafeRawBufferPointer, _ type: ElementType) -> [Double]? {
        if type == .float64 { return StoredElements.doubles(source) }
        if let integers = integers(source, type) { return integers.map(Double.init) }
        guard !type.isComplex else { return nil }
        let floats = Tensor([source.count / type.byteCount])
        widen(source, type, into: floats.pointer)
        return floats.doubles
    }

    /// Little-endian integers; nil for other types and for values that do not fit 64 bits with a sign.
    static func integers(_ source: UnsafeRawBufferPointer, _ type: ElementType) -> [Int64]? {
        switch type {
        case .int8: return collect(source, Int8.self) { Int64($0) }
        case .int16: return collect(source, Int16.self) { Int64($0) }
        case .int32: return collect(source, Int32.self) { Int64($0) }
        case .int64: return collect(source, Int64.self) { $0 }
        case .uint8: return collect(source, UInt8.self) { Int64($0) }
        case .uint16: return collect(source, UInt16.self) { Int64($0) }
        case .uint32: return collect(source, UInt32.self) { Int64($0) }
        case .uint64:
            let values = collect(source, UInt64.self) { $0 }
            guard values.allSatisfy({ $0 <= UInt64(Int64.max) }) else { return nil }
            return values.map { Int64($0) }
        case .bool: return collect(source, UInt8.self) { $0 == 0 ? 0 : 1 }
        case .float32, .float16, .bfloat16, .float64, .complex64, .complex128: return nil
        }
    }

    @inline(__always)
    private static func map<Stored: FixedWidthInteger>(
        _ source: UnsafeRawBufferPointer, _: Stored.Type, into target: UnsafeMutablePointer<Float>,
        _ convert: (Stored) -> Float
    ) {
        let size = MemoryLayout<Stored>.size
        for index in 0..<source.count / size {
            let stored = source.loadUnaligned(fromByteOffset: index * size, as: Stored.self)
            target[index] = convert(Stored(littleEndian: stored))
        }
    }

    private static func collect<Stored: FixedWidthInteger, Value>(
        _ source: UnsafeRawBufferPointer, _: Stored.Type, _ convert: (Stored) -> Value
    ) -> [Value] {
        let size = MemoryLayout<Stored>.size
        return (0..<source.count / size).map {
            convert(Stored(littleEndian: source.loadUnaligned(fromByteOffset: $0 * size, as: Stored.self)))
        }
    }
}
