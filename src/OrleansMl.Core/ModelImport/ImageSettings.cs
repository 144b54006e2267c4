using OrleansMl.Contracts.Documents;
using OrleansMl.Updates.Images;

namespace OrleansMl.Core.ModelImport;

/// <summary>The preprocessing of an image model. Each value becomes (pixel × scale − mean) / std.</summary>
public sealed record ImageSettings
{
    /// <summary>The side of a square input.</summary>
    [Key("The height and width of the graph's input, in pixels.", Unset = "from the graph")]
    [Range(1, ImageResize.MaxSide)]
    public int? Size { get; init; }

    /// <summary>The input's height.</summary>
    [Key("The height of an input that is not square.", Unset = "size")]
    [Range(1, ImageResize.MaxSide)]
    public int? Height { get; init; }

    /// <summary>The input's width.</summary>
    [Key("The width of an input that is not square.", Unset = "size")]
    [Range(1, ImageResize.MaxSide)]
    public int? Width { get; init; }

    /// <summary>The length of the shorter side before the center crop.</summary>
    [Key(
        "Resizes the shorter side to this length and crops the center, like torchvision's Resize and CenterCrop.",
        Unset = "the whole image is stretched to the input's size"
    )]
    [Range(1, ImageResize.MaxSide)]
    public int? Resize { get; init; }

    /// <summary>The interpolation.</summary>
    [Key("The interpolation.")]
    public ResizeFilter Interpolation { get; init; }

    /// <summary>The order of the graph's color channels.</summary>
    [Key("The order of the graph's color channels. 'mean' and 'std' are in this order.")]
    [Words("rgb", "bgr")]
    public string ChannelOrder { get; init; } = "rgb";

    /// <summary>The order of the input's axes.</summary>
    [Key("The order of the input's axes.", Unset = "from the graph; nchw if it is ambiguous")]
    [Words("nchw", "nhwc")]
    public string? Layout { get; init; }

    /// <summary>The factor for pixel values.</summary>
    [Key(
        "The factor for pixel values, which range from 0 to 255.",
        Unset = "1/255; 1 if a mean or std exceeds 1 or the graph takes UINT8"
    )]
    [Range(0, 1_000, Above = true)]
    public double? Scale { get; init; }

    /// <summary>The values to subtract.</summary>
    [Key("The values to subtract after scaling: one, or one per channel.")]
    [Range(-1_000, 1_000)]
    [Count(1, 3)]
    public IReadOnlyList<double> Mean { get; init; } = [0];

    /// <summary>The values to divide by.</summary>
    [Key("The values to divide by last: one, or one per channel.")]
    [Range(0, 1_000, Above = true)]
    [Count(1, 3)]
    public IReadOnlyList<double> Std { get; init; } = [1];

    /// <summary>The size to which some Hugging Face processors stretch an image before the crop.</summary>
    internal (int Height, int Width)? Stretch { get; init; }
}
