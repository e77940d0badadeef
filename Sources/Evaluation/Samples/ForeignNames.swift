/// Translates other names for our settings and commands, such as those of diffusers and of ConsistI2V's configuration files.
/// They are used only for "did you mean" suggestions.
package enum ForeignNames {
    private static let names: KeyValuePairs<String, [String]> = [
        "text-guidance": [
            "guidance_scale", "guidance_scale_txt", "guidance", "cfg", "cfg_scale", "txt_cfg_scale",
        ],
        "image-guidance": ["guidance_scale_img", "image_guidance_scale", "img_cfg_scale"],
        "steps": ["num_inference_steps", "inference_steps", "num_steps", "ddim_steps", "sample_steps"],
        "sampler": ["scheduler", "solver", "sampler_name"],
        "eta": ["ddim_eta"],
        "frames": ["n_frames", "num_frames", "video_length", "sample_n_frames"],
        "frame-stride": ["sample_stride", "fs"],
        "tau": ["noise_level", "frameinit_noise_level", "frame_init_noise_level"],
        "d0": ["cutoff", "stop_frequency"],
        "frameinit-filter": ["method", "filter_method"],
        "filter-order": ["n"],
        "no-frameinit": ["use_frameinit", "frameinit", "enable"],
        "noise": ["noise_sampling_method"],
        "alpha": ["noise_alpha"],
        "camera": ["camera_motion"],
        "chunks": ["autoregress_steps"],
        "image-fit": ["center_crop"],
        "negative-prompt": ["n_prompt", "n_prompts", "neg_prompt"],
        "generator-weights": ["pretrained_model_path", "pretrained_model_name_or_path", "unet_path"],
        "seeds": ["num_videos_per_prompt"],
        "sweep": ["run", "grid"],
    ]

    /// Our name for a foreign one, as `known` spells it; nil if there is none.
    package static func translation(of name: String, among known: [String]) -> String? {
        names.first { $0.value.spelt(like: name) != nil }.flatMap { known.spelt(like: $0.key) }
    }
}
