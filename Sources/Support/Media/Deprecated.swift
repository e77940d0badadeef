// Earlier names, for the programs that use them.

@available(*, deprecated, message: "no metric uses it")
extension Preprocessing {
    /// I3D as in the original TensorFlow code.
    package static let i3dTensorFlow = Preprocessing("i3d_tensorflow") {
        doubled(Resize.tensorFlowBilinear.tensor(of: $0, height: $1, width: $1))
    }

    package static let all = [
        vbenchFloat, vbenchUInt8, openAIPIL, dinoFloat, i2vDinoImage, i2vDinoFrame, dreamSimImage,
        dreamSimFrame,
        imagingQuality, tag2Text, i3dTATS, i3dStyleGANV, i3dTensorFlow, inceptionTorchFidelity,
        inceptionPyTorchFID, inceptionCleanFID, c3dTGANv2, cmmd,
    ]

    /// Resize method, size and range of values in one line.
    package var summary: String {
        let (square, crop) = ("\(side)×\(side)", "centre crop \(side)")
        return [
            "vbench_float": "torch-bicubic short side \(side), \(crop), CLIP",
            "vbench_uint8": "torch-bicubic short side \(side) to bytes, \(crop), CLIP",
            "openai_pil": "pil-bicubic short side \(side), \(crop), CLIP",
            "dino_float": "torch-bilinear short side \(side), ImageNet",
            "i2v_dino_image": "pil-bicubic short side \(side * 8 / 7), \(crop), ImageNet",
            "i2v_dino_frame": "torch-bicubic-antialias short side \(side * 8 / 7), \(crop), ImageNet",
            "dreamsim_image": "pil-bicubic \(square), 0…1",
            "dreamsim_frame": "torch-bicubic-antialias \(square), 0…1",
            "imaging_quality": "torch-bilinear longer side at most \(side), 0…1",
            "tag2text": "ffmpeg-bilinear \(square) of the planes, ImageNet",
            "i3d_tats": "torch-bilinear \(square), 2x / 255 - 1",
            "i3d_styleganv": "centred square, torch-bilinear \(square), 2x / 255 - 1",
            "i3d_tensorflow": "tf1-bilinear \(square), 2x / 255 - 1",
            "cmmd": "centred square, pil-bicubic \(square), CLIP",
            "inception_torch_fidelity": "tf1-bilinear \(square), (x - 128) / 128",
            "inception_pytorch_fid": "torch-bilinear \(square) of x / 255, 2x - 1",
            "inception_clean_fid": "pil-bicubic-float \(square) clipped to 0…255, (x - 128) / 128",
            "c3d_tganv2": "torch-bilinear-aligned \(square), BGR, 256x / 255; the mean volume follows",
        ][id] ?? id
    }
}
