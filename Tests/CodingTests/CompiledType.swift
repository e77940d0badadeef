import Foundation

/// A struct, class or enum of this process, as the compiler has described it for reflection.
///
/// `Mirror` needs a value, and cannot list types. These descriptions also cover private types and the `CodingKeys` that the
/// compiler writes.
///
/// Source: `TargetTypeContextDescriptor` in Swift's `include/swift/ABI/Metadata.h`, and `FieldDescriptor` in
/// `include/swift/RemoteInspection/Records.h`.
struct CompiledType: Hashable {
    private let descriptor: UnsafeRawPointer

    /// The positions in a descriptor, in bytes.
    private enum Offset {
        static let parent = 4
        static let name = 8
        static let metadataAccessor = 12
        static let fields = 16
        static let casesWithValues = 20
    }

    private enum Kind: UInt32 {
        case module = 0
        case `class` = 16
        case `struct` = 17
        case `enum` = 18
    }

    private var flags: UInt32 { descriptor.load(as: UInt32.self) }

    /// It is nil for the scopes without a name: extensions, functions and the files of private types.
    private var kind: Kind? { Kind(rawValue: flags & 0x1F) }

    var isEnum: Bool { kind == .enum }

    /// The type or module in which this type is declared.
    var parent: CompiledType? {
        guard let scope = descriptor.relativePointer(at: Offset.parent, mayBeIndirect: true) else {
            return nil
        }
        let parent = CompiledType(descriptor: scope)
        return parent.kind == nil ? parent.parent : parent
    }

    var name: String { descriptor.relativeText(at: Offset.name) }

    /// The names of the module, of the enclosing types and of this one.
    var path: [String] { (parent?.path ?? []) + [name] }

    /// The names of the stored properties, or of an enum's cases.
    var fields: [String] {
        guard let list = descriptor.relativePointer(at: Offset.fields) else { return [] }
        // A header of 16 bytes ends with the count. Each record has 12 bytes, and ends with the name.
        let count = Int(list.load(fromByteOffset: 12, as: UInt32.self))
        return (0..<count).map { list.relativeText(at: 16 + 12 * $0 + 8) }
    }

    /// The type itself. It is nil for a generic type, and for the types inside one.
    var type: Any.Type? {
        let isGeneric = flags & 0x80 != 0
        guard !isGeneric, let accessor = descriptor.relativePointer(at: Offset.metadataAccessor) else {
            return nil
        }
        let metadata = unsafeBitCast(accessor, to: (@convention(c) (Int) -> UnsafeRawPointer).self)(0)
        return unsafeBitCast(metadata, to: Any.Type.self)
    }

    /// The values of an enum in the order of `fields`. It is nil for other types, and if a case has associated values.
    var cases: [Any]? {
        guard isEnum, let type,
            descriptor.load(fromByteOffset: Offset.casesWithValues, as: UInt32.self) & 0xFF_FFFF == 0
        else { return nil }

        // Such a value is stored as the index of its case.
        func values<Value>(of _: Value.Type) -> [Any] {
            fields.indices.map { index in withUnsafeBytes(of: index) { $0.load(as: Value.self) } }
        }
        return _openExistential(type, do: values)
    }
}

extension CompiledType {
    /// All types that are linked into the test program, without those of shared libraries such as Foundation.
    static var all: [CompiledType] {
        typealias Visitor = @convention(c) (UnsafePointer<UInt>, UnsafeMutableRawPointer) -> Bool
        typealias Enumerator = @convention(c) (Visitor, UnsafeMutableRawPointer) -> Void

        var images: [UnsafePointer<UInt>] = []
        let symbol = dlsym(nil, "swift_enumerateAllMetadataSections")
        withUnsafeMutablePointer(to: &images) { images in
            let append: Visitor = { image, images in
                images.assumingMemoryBound(to: [UnsafePointer<UInt>].self).pointee.append(image)
                return true
            }
            unsafeBitCast(symbol, to: Enumerator.self)(append, images)
        }

        let typesByImage = images.map { image -> [CompiledType] in
            // Words 8 and 9 of `MetadataSections` are the start and the length of the list of types.
            guard let list = UnsafeRawPointer(bitPattern: image[8]) else { return [] }
            return stride(from: 0, to: Int(image[9]), by: 4)
                .compactMap { list.relativePointer(at: $0, mayBeIndirect: true) }
                .map(CompiledType.init)
                .filter { $0.kind != nil }
        }
        return typesByImage.first { types in types.contains { $0.name == "\(Self.self)" } } ?? []
    }
}

extension UnsafeRawPointer {
    /// Follows a 32-bit distance. An indirect one is odd, and leads to a pointer.
    fileprivate func relativePointer(at offset: Int, mayBeIndirect: Bool = false) -> UnsafeRawPointer? {
        let distance = Int(load(fromByteOffset: offset, as: Int32.self))
        guard distance != 0 else { return nil }
        guard mayBeIndirect, distance & 1 == 1 else { return self + offset + distance }
        return (self + offset + distance - 1).load(as: UnsafeRawPointer.self)
    }

    fileprivate func relativeText(at offset: Int) -> String {
        relativePointer(at: offset).map { String(cString: $0.assumingMemoryBound(to: CChar.self)) } ?? ""
    }
}
