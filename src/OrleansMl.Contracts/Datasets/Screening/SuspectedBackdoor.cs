namespace OrleansMl.Contracts.Datasets.Screening;

/// <summary>
/// A pixel pattern that is suspected to be a backdoor trigger. The images with this pattern share one label, although they appear to belong
/// to other classes.
/// </summary>
public sealed record SuspectedBackdoor
{
    /// <summary>The image column.</summary>
    public required string Column { get; init; }

    /// <summary>The backdoor's target class: the label of the images that contain the pattern.</summary>
    public required string Label { get; init; }

    /// <summary>Up to 16 pixels of the trigger pattern. A pixel is left out if most clean images also match the pattern at that pixel.</summary>
    public required IReadOnlyList<TriggerPixel> Pixels { get; init; }

    /// <summary>The number of rows that contain the trigger pattern and have the backdoor's target label.</summary>
    public required int Rows { get; init; }
}
