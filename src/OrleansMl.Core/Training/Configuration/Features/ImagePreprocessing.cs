using OrleansMl.Contracts.Documents;

namespace OrleansMl.Core.Training.Configuration.Features;

/// <summary>How images are resized and their pixels scaled.</summary>
public sealed record ImagePreprocessing : PreprocessingConfig
{
    /// <inheritdoc/>
    [Key(
        "How pixel values are scaled. 'unit' scales them to [0, 1]. 'standardize' scales them so that the training pixels have mean 0 and standard deviation 1."
    )]
    [Words("unit", "standardize")]
    public override ScalingKind Scaling { get; init; } = ScalingKind.Unit;

    /// <summary>The height to which image files are resized.</summary>
    [Key("The height in pixels to which image files are resized.", Unset = "the width, or 64")]
    [Range(4, 1_024)]
    public int? Height { get; init; }

    /// <summary>The width to which image files are resized.</summary>
    [Key("The width in pixels to which image files are resized.", Unset = "the height, or 64")]
    [Range(4, 1_024)]
    public int? Width { get; init; }

    /// <summary>Whether image files are converted to one channel.</summary>
    [Key("Whether image files are converted to grayscale.", Unset = "false")]
    public bool? Grayscale { get; init; }
}
