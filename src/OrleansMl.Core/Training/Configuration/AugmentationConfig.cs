using OrleansMl.Contracts.Documents;

namespace OrleansMl.Core.Training.Configuration;

/// <summary>Random changes of training images.</summary>
public sealed record AugmentationConfig
{
    /// <summary>Mirror half of them.</summary>
    [Key("Mirror half of the training images.")]
    public bool HorizontalFlip { get; init; }

    /// <summary>Pad by so many pixels and crop back at a random place; 0: none.</summary>
    [Key("Pad by this many pixels, then randomly crop to the original size.")]
    [Range(0, 64)]
    public int CropPadding { get; init; }

    /// <summary>Largest relative change of brightness, 0 to 1.</summary>
    [Key("Largest relative change of brightness.")]
    [Range(0, 1)]
    public double Brightness { get; init; }

    /// <summary>Share of images with a random rectangle blanked, 0 to 1.</summary>
    [Key("Fraction of images in which a random rectangle is erased.")]
    [Range(0, 1)]
    public double Erase { get; init; }
}
