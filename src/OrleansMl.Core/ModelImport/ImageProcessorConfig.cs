using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Updates.Images;

namespace OrleansMl.Core.ModelImport;

/// <summary>Reads <c>preprocessor_config.json</c>. The meaning of its keys depends on the processor class, so only known classes are accepted.</summary>
internal static class ImageProcessorConfig
{
    public const string File = "preprocessor_config.json";

    private const string Advice =
        "Describe the steps in a preprocessing file (--preprocessing FILE), such as 'image: { size: 224, resize: 256, mean: [0.485, 0.456, 0.406], std: [0.229, 0.224, 0.225] }'.";

    /// <summary>From this size on, ConvNeXt's processor stretches instead of cropping.</summary>
    private const int ConvNextStretchSize = 384;

    // A single number as the size means a square for the first group, and the shorter side for the second.
    private static readonly string[] Stretching = ["Beit", "DeiT", "Segformer", "Siglip", "ViT"];
    private static readonly string[] Cropping =
    [
        "Bit",
        "CLIP",
        "ConvNext",
        "MobileNetV1",
        "MobileNetV2",
        "MobileViT",
    ];

    public static ImageSettings Read(ConfigValue config)
    {
        if (!config.Exists)
            throw new InvalidInputException($"The model takes images, but has no {File}. {Advice}");

        var type = config[
            config["feature_extractor_type"].Exists && !config["image_processor_type"].Exists
                ? "feature_extractor_type"
                : "image_processor_type"
        ];
        var family = type.Text()
            ?.Split(["ImageProcessor", "FeatureExtractor"], StringSplitOptions.None)[0];
        if (family is not null && !Stretching.Contains(family) && !Cropping.Contains(family))
            throw type.Invalid(
                $"the processor of {string.Join(", ", Stretching.Concat(Cropping).Order(StringComparer.Ordinal))}",
                Advice
            );
        if (config["do_resize"].Flag() == false)
            throw config["do_resize"].Invalid("true", Advice);
        if (config["do_pad"].Flag() == true)
            throw config["do_pad"].Invalid("false", Advice);

        var isMobileViT = family == "MobileViT";
        var normalizes = !isMobileViT && config["do_normalize"].Flag() != false;
        return ReadSizes(config, family) with
        {
            Interpolation = config["resample"].Integer() switch
            {
                null => family is "Beit" or "Bit" or "CLIP" or "DeiT" or "Siglip"
                    ? ResizeFilter.Bicubic
                    : ResizeFilter.Bilinear,
                1 => ResizeFilter.Lanczos,
                2 => ResizeFilter.Bilinear,
                3 => ResizeFilter.Bicubic,
                _ => throw config["resample"]
                    .Invalid("1 (Lanczos), 2 (bilinear) or 3 (bicubic)", Advice),
            },
            ChannelOrder =
                isMobileViT && config["do_flip_channel_order"].Flag() != false ? "bgr" : "rgb",
            Scale =
                config["do_rescale"].Flag() == false
                    ? 1
                    : config["rescale_factor"].Number() ?? 1.0 / byte.MaxValue,
            Mean = normalizes ? Numbers(config["image_mean"]) : [0],
            Std = normalizes ? Numbers(config["image_std"]) : [1],
        };
    }

    private static ImageSettings ReadSizes(ConfigValue config, string? family)
    {
        var size = config["size"];
        if (size.Kind is JsonValueKind.Object && size["longest_edge"].Exists)
            throw size.Invalid("shortest_edge alone, or height and width", Advice);

        var crops = config["do_center_crop"].Flag() ?? config["crop_size"].Exists;
        var keepsRatio = family is null
            ? crops || config["crop_pct"].Exists
            : Cropping.Contains(family);
        var edge =
            size.Kind is JsonValueKind.Object ? size["shortest_edge"].Integer()
            : keepsRatio ? size.Integer()
            : null;
        if (
            edge is { } side
            && (family == "ConvNext" || (family is null && config["crop_pct"].Exists))
        )
            return new()
            {
                Size = side,
                Resize =
                    side < ConvNextStretchSize
                        ? (int)(side / (config["crop_pct"].Number() ?? 0.875))
                        : null,
            };
        if (edge is not null && !crops)
            throw config["do_center_crop"]
                .Invalid("true, so that all images have the same size", Advice);

        var (height, width) = Sides(crops ? config["crop_size"] : size);
        return new()
        {
            Height = height,
            Width = width,
            Resize = edge,
            Stretch = crops && edge is null ? Sides(size) : null,
        };
    }

    private static (int Height, int Width) Sides(ConfigValue size) =>
        (
            size.Kind is JsonValueKind.Object
                ? (size["height"].Integer(), size["width"].Integer())
                : (size.Integer(), size.Integer())
        )
            is ({ } height, { } width)
            ? (height, width)
            : throw size.Invalid("a number, or height and width", Advice);

    private static double[] Numbers(ConfigValue value) =>
        value.Kind is JsonValueKind.Array
            ? [.. value.Items().Select(item => item.Number()!.Value)]
            : [value.Number() ?? throw value.Invalid("one number per channel", Advice)];
}
