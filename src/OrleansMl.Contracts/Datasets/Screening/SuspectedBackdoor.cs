namespace OrleansMl.Contracts.Datasets.Screening;

/// <summary>A suspected backdoor trigger: a pixel pattern shared by images that have the same label but look like other classes.</summary>
public sealed record SuspectedBackdoor
{
    /// <summary>The image column.</summary>
    public required string Column { get; init; }

    /// <summary>The backdoor's target class: the label of the images that contain the pattern.</summary>
    public required string Label { get; init; }

    /// <summary>Up to 16 pixels of the trigger pattern. A pixel is not listed if most clean images have the same value at that position.</summary>
    public required IReadOnlyList<TriggerPixel> Pixels { get; init; }

    /// <summary>The number of rows that contain the trigger pattern and have the backdoor's target label.</summary>
    public required int Rows { get; init; }
}
