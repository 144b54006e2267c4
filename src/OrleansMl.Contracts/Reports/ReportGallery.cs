namespace OrleansMl.Contracts.Reports;

/// <summary>Small images that are shown together.</summary>
public sealed record ReportGallery
{
    /// <summary>The name within its section, in snake case.</summary>
    public required string Name { get; init; }

    /// <summary>The heading.</summary>
    public required string Title { get; init; }

    /// <summary>How to read the images; may be empty.</summary>
    public string Description { get; init; } = "";

    /// <summary>The number of images per row; null lets the renderer choose.</summary>
    public int? PerRow { get; init; }

    /// <summary>The images, row by row.</summary>
    public required IReadOnlyList<ReportImage> Images { get; init; }
}
