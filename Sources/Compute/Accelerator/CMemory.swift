import CONNXRuntime
import Foundation
import Tensor

/// What C reads, for as long as this lives.
final class CMemory {
    private var blocks: [UnsafeMutableRawPointer] = []

    deinit { for block in blocks { free(block) } }

    func copy<Element>(_ elements: [Element]) -> UnsafePointer<Element> {
        let bytes = elements.count * MemoryLayout<Element>.stride
        let block = malloc(max(1, bytes))!
        blocks.append(block)
        elements.withUnsafeBytes {
            UnsafeMutableRawBufferPointer(start: block, count: bytes).copyMemory(from: $0)
        }
        return UnsafePointer(block.assumingMemoryBound(to: Element.self))
    }

    func text(_ text: String) -> UnsafePointer<CChar> { copy(Array(text.utf8CString)) }

    func texts(_ texts: [String]) -> UnsafePointer<UnsafePointer<CChar>?> {
        copy(texts.map { Optional(text($0)) })
    }

    func names(_ ends: [Graph.End]) -> UnsafePointer<UnsafePointer<CChar>?> { texts(ends.map(\.name)) }

    /// - Parameter values: the memory that inputs or outputs read or fill, which the caller keeps.
    func tensors(_ ends: [Graph.End], over values: [Tensor]? = nil) -> [ox_tensor] {
        ends.enumerated().map { index, end in
            ox_tensor(
                type: end.holdsBytes ? OX_UINT8 : OX_FLOAT, shape: copy(end.shape.map(Int64.init)),
                rank: end.shape.count,
                data: values?[index].address, bytes: (end.holdsBytes ? 1 : 4) * end.shape.reduce(1, *),
                is_on_gpu: values?[index].isOnDevice ?? false)
        }
    }

    func tensor(_ constant: RewrittenGraph.SharedConstant, isHalf: Bool) -> ox_tensor {
        ox_tensor(
            type: isHalf ? OX_FLOAT16 : OX_FLOAT, shape: copy(constant.shape.map(Int64.init)),
            rank: constant.shape.count, data: constant.copy.address,
            bytes: (isHalf ? 2 : 4) * constant.shape.reduce(1, *), is_on_gpu: true)
    }

    func attribute(_ name: String, _ value: Graph.Attribute) -> ox_attribute {
        func made<Element>(_ type: ox_attribute_type, _ elements: [Element]) -> ox_attribute {
            ox_attribute(name: text(name), type: type, data: copy(elements), count: Int32(elements.count))
        }
        return switch value {
        case .integer(let number): made(OX_INTEGER, [Int64(number)])
        case .integers(let list): made(OX_INTEGERS, list.map(Int64.init))
        case .real(let number): made(OX_REAL, [number])
        case .text(let text): made(OX_TEXT, Array(text.utf8))
        }
    }
}
