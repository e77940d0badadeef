import CKernels

extension Tensor {
    /// Bilinear resize of `[B, H, W, C]` without antialiasing. Values are multiplied by `factor`.
    ///
    /// Source coordinate `max((d + 0.5) · in / out - 0.5, 0)`, like torch's `interpolate` with `align_corners=False`.
    package func resizedBilinear(height: Int, width: Int, factor: Float = 1) -> Tensor {
        precondition(rank == 4 && height > 0 && width > 0, "\(shape) resized to \(height)×\(width)")
        if factor == 1 && height == shape[1] && width == shape[2] { return self }
        if let graph {
            return graph.resizedBilinear(self, height: height, width: width, places: "half_pixel") * factor
        }
        return resampled(
            height: height, width: width, vertical: Float(shape[1]) / Float(height),
            horizontal: Float(shape[2]) / Float(width), factor: factor)
    }

    /// Averages 2×2 pixels of `[B, H, W, C]`. A last odd row or column is dropped.
    package func averagePooled() -> Tensor {
        precondition(rank == 4, "pooling of \(shape)")
        if graph != nil { return pooled(.average, kernel: 2, stride: 2) }
        return resampled(height: shape[1] / 2, width: shape[2] / 2, vertical: 2, horizontal: 2, factor: 1)
    }

    private func resampled(height: Int, width: Int, vertical: Float, horizontal: Float, factor: Float)
        -> Tensor
    {
        let geometry = ck_resize(
            height: shape[1], width: shape[2], channels: shape[3], output_width: width,
            vertical_ratio: vertical, horizontal_ratio: horizontal, factor: factor)
        let (image, line) = (shape[1] * shape[2] * shape[3], width * shape[3])
        return .computed(
            [shape[0], height, width, shape[3]], from: self, over: shape[0] * height, of: line
        ) {
            for row in $1 {
                var geometry = geometry
                ck_resize_rows(
                    $0.tier, &geometry, $0.x + row / height * image, row % height, 1, $0.y + row * line)
            }
        }
    }

    /// Samples `[B, H, W, C]` bilinearly at `(x + u, y + v)`, clamped to the border.
    ///
    /// Where the flow is NaN, so is the result.
    /// Shapes: flow `[B, H, W, D]` in pixels, with the horizontal component in column `start` and the vertical one in
    /// the next.
    package func warped(by flow: Tensor, from start: Int = 0) -> Tensor {
        precondition(
            rank == 4 && flow.shape.dropLast() == shape.dropLast() && start + 2 <= flow.width,
            "\(shape) warped by \(flow.shape)")
        if let graph = graph ?? flow.graph { return graph.warped(self, by: flow.columns(start..<start + 2)) }
        let geometry = ck_warp_shape(
            height: shape[1], width: shape[2], channels: shape[3], flow_stride: flow.width,
            y_stride: shape[3])
        let (height, width, channels) = (shape[1], shape[2], shape[3])
        return .computed(shape, from: self, and: flow, over: shape[0] * height, of: width * channels) {
            for row in $1 {
                var geometry = geometry
                let image = row / height * height * width
                ck_warp(
                    $0.tier, &geometry, $0.x + image * channels,
                    $0.z + start + image * geometry.flow_stride, row % height * width, width,
                    $0.y + row * width * channels)
            }
        }
    }

    /// Upsamples a flow `[B, h, w, 2]` by n = `factor` and multiplies its values by n.
    ///
    /// Every fine pixel is a weighted mean of its 3×3 coarse neighbours (zero outside the image). The weights are the
    /// softmax over nine values of `mask`.
    ///
    /// Shapes: mask `[B, h, w, 9 · n · n]`, neighbour first, then row and column of the fine pixel;
    /// result `[B, n h, n w, 2]`.
    package func upsampledConvexly(by factor: Int, mask: Tensor) -> Tensor {
        let values = 9 * factor * factor
        precondition(
            rank == 4 && shape[3] == 2 && mask.shape == Array(shape[..<3]) + [values] && factor > 0,
            "\(shape) upsampled by \(factor) with \(mask.shape)")
        if let graph = graph ?? mask.graph { return graph.upsampledConvexly(self, by: factor, mask: mask) }
        let (height, width, fine) = (shape[1], shape[2], factor * factor)
        return .computed(
            [shape[0], factor * height, factor * width, 2], from: self, and: mask, over: shape[0] * height,
            of: width * values
        ) {
            for row in $1 {
                let image = row / height * height * width
                ck_convex_upsample(
                    $0.tier, $0.z + row * width * values, $0.x + image * 2, height, width, factor,
                    row % height, 1, $0.y + image * 2 * fine)
            }
        }
    }
}

extension Padding2D {
    /// The padding that makes a size a multiple of `unit`. Half of it, rounded down, is at the top and left.
    package static func toMultiples(of unit: Int, height: Int, width: Int) -> Padding2D {
        let (down, across) = ((unit - height % unit) % unit, (unit - width % unit) % unit)
        return Padding2D(top: down / 2, left: across / 2, bottom: down - down / 2, right: across - across / 2)
    }
}

extension Tensor {
    /// Pads `[B, H, W, C]` by repeating the border pixels.
    package func replicatePadded(_ padding: Padding2D) -> Tensor {
        precondition(rank == 4 && shape[1] > 0 && shape[2] > 0, "padding of \(shape)")
        if padding == .all(0) { return self }
        if let graph {
            let pads = [0, padding.top, padding.left, 0, 0, padding.bottom, padding.right, 0]
            return graph.add(
                "Pad", [self, pads], shape: (0..<4).map { shape[$0] + pads[$0] + pads[$0 + 4] },
                ["mode": .text("edge")])
        }
        let (height, width, channels) = (shape[1], shape[2], shape[3])
        let (rows, columns) = (height + padding.top + padding.bottom, width + padding.left + padding.right)
        return .computed(
            [shape[0], rows, columns, channels], from: self, over: shape[0] * rows, of: columns * channels
        ) {
            for row in $1 {
                let inside = min(max(row % rows - padding.top, 0), height - 1)
                let source = $0.x + (row / rows * height + inside) * width * channels
                let target = $0.y + row * columns * channels
                for column in 0..<columns {
                    let place = min(max(column - padding.left, 0), width - 1)
                    (target + column * channels).update(from: source + place * channels, count: channels)
                }
            }
        }
    }

    /// Removes padding from `[B, H, W, C]`.
    package func cropped(_ padding: Padding2D) -> Tensor {
        if padding == .all(0) { return self }
        let (rows, columns, channels) = (
            shape[1] - padding.top - padding.bottom, shape[2] - padding.left - padding.right, shape[3]
        )
        precondition(rows > 0 && columns > 0, "nothing is left of \(shape) without \(padding)")
        if let graph {
            return graph.sliced(
                graph.sliced(self, axis: 1, padding.top..<padding.top + rows), axis: 2,
                padding.left..<padding.left + columns)
        }
        let result = Tensor([shape[0], rows, columns, channels])
        for entry in 0..<shape[0] * rows {
            let row = entry / rows * shape[1] + entry % rows + padding.top
            (result.pointer + entry * columns * channels).update(
                from: pointer + (row * shape[2] + padding.left) * channels, count: columns * channels)
        }
        return withExtendedLifetime(self) { result }
    }
}

/// A box in one image, and the pyramid level to take its features from.
package struct Region: Sendable, Hashable {
    /// Left, top, right and bottom, in pixels of the network's input.
    package var box: SIMD4<Float>
    /// Index of the pyramid level.
    package var level: Int
    /// Index of the image in the batch.
    package var image: Int

    package init(box: SIMD4<Float>, level: Int = 0, image: Int = 0) {
        (self.box, self.level, self.image) = (box, level, image)
    }
}

/// One level of a feature pyramid: features `[B, H, W, C]`, where a cell covers `1 / scale` input pixels.
package struct PyramidLevel: Sendable {
    package let features: Tensor
    package let scale: Float

    package init(features: Tensor, scale: Float) { (self.features, self.scale) = (features, scale) }
}

/// Features of boxes, resampled to a fixed size `[N, bins, bins, C]` (ROIAlign with `aligned=True`).
///
/// A box is multiplied by the level's scale, shifted by half a cell and divided into bins. The value of a bin is the
/// mean of `samples` × `samples` bilinear samples. If `samples` is 0, there are ⌈extent / bins⌉ samples along each
/// axis; an empty box then has no samples, and its features are 0.
/// Source: He et al. 2017, Mask R-CNN, as detectron2 aligns it.
package func regionAlign(_ regions: [Region], in pyramid: [PyramidLevel], bins: Int, samples: Int = 0)
    -> Tensor
{
    precondition(
        !pyramid.isEmpty && bins > 0 && pyramid.allSatisfy { $0.features.width == pyramid[0].features.width },
        "regions of \(pyramid.map(\.features.shape))")
    let channels = pyramid[0].features.width
    let result = Tensor([regions.count, bins, bins, channels])
    let tier = Compute.current.tier.rawValue
    Parallel.forEach(regions.count) { index in
        let level = pyramid[regions[index].level]
        var job = geometry(regions[index], level, bins: bins, samples: samples)
        ck_region_align(tier, &job, result.pointer + index * bins * bins * channels)
        withExtendedLifetime(level.features) {}
    }
    return result
}

/// Where the samples of a box lie, in the single precision of the reference.
private func geometry(_ region: Region, _ level: PyramidLevel, bins: Int, samples: Int) -> ck_region {
    let shape = level.features.shape
    precondition(0..<shape[0] ~= region.image, "image \(region.image) of \(shape[0])")
    let corners = region.box * level.scale - 0.5
    let bin = (corners.highHalf - corners.lowHalf) / Float(bins)
    /// The samples along one side of a bin: the given number, or else one per pixel. Floats cannot tell more than 2^24 apart.
    func count(_ extent: Float) -> Int {
        if samples > 0 { return samples }
        return extent > 0 ? Int(min(extent.rounded(.up), 0x1p24)) : 0
    }
    return ck_region(
        image: UnsafePointer(level.features.pointer + region.image * shape[1] * shape[2] * shape[3]),
        height: shape[1], width: shape[2], channels: shape[3], left: corners.x, top: corners.y,
        bin_width: bin.x, bin_height: bin.y, bins: bins, samples_across: count(bin.x),
        samples_down: count(bin.y))
}
