using OrleansMl.Contracts.Documents;

namespace OrleansMl.Core.Training.Configuration;

/// <summary>Random augmentation of training images.</summary>
public sealed record AugmentationConfig
{
    /// <summary>Whether to flip half of the images horizontally.</summary>
    [Key("Mirror half of the training images.")]
    public bool HorizontalFlip { get; init; }

    /// <summary>The padding in pixels before a random crop; 0 disables cropping.</summary>
    [Key("Pad by this many pixels, then randomly crop to the original size.")]
    [Range(0, 64)]
    public int CropPadding { get; init; }

    /// <summary>Largest relative change of brightness, 0 to 1.</summary>
    [Key("Largest relative change of brightness.")]
    [Range(0, 1)]
    public double Brightness { get; init; }

    /// <summary>The fraction of images with a random rectangle erased, 0 to 1.</summary>
    [Key("Fraction of images in which a random rectangle is erased.")]
    [Range(0, 1)]
    public double Erase { get; init; }
}
