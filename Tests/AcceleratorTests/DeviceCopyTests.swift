import Tensor
import Testing

struct DeviceCopyTests {
    private final class Block: DeviceMemory, @unchecked Sendable {
        let address = UnsafeMutableRawPointer(bitPattern: 4096)!

        func read(from address: UnsafeRawPointer, into tensor: Tensor) {}
    }

    private static func form(isHalf: Bool = false, isChannelsLast: Bool = false) -> DeviceCopy.Form {
        DeviceCopy.Form(gpu: 0, isHalf: isHalf, isChannelsLast: isChannelsLast)
    }

    @Test func aConvolutionsWeightIsUploadedWithItsChannelsLast() {
        let weight = Tensor([2, 3, 1, 2], (0..<12).map(Float.init))
        let halves = weight.withBytes(in: Self.form(isHalf: true, isChannelsLast: true)) {
            Array(UnsafeBufferPointer(start: $0.assumingMemoryBound(to: Float16.self), count: weight.count))
        }
        #expect(halves == [0, 2, 4, 1, 3, 5, 6, 8, 10, 7, 9, 11])
    }

    @Test func aCopyIsFreedWithItsTensor() {
        weak var block: Block?
        do {
            let weight = Tensor([4, 2], filledWith: 1)
            let made = Block()
            block = made
            weight.keep(DeviceCopy(in: made, offset: 0), in: Self.form())
            #expect(weight.deviceCopy(in: Self.form(isHalf: true)) == nil)
            #expect(weight[1..<4].deviceCopy(in: Self.form()) == nil)
        }
        #expect(block == nil)
    }
}
