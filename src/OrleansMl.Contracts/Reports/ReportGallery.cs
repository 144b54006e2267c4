namespace OrleansMl.Contracts.Reports;

/// <summary>Small images that are shown together.</summary>
public sealed record ReportGallery
{
    /// <summary>The gallery's name within its report section, in snake_case.</summary>
    public required string Name { get; init; }

    /// <summary>The heading.</summary>
    public required string Title { get; init; }

    /// <summary>An explanation of how to interpret the images, or an empty string.</summary>
    public string Description { get; init; } = "";

    /// <summary>The number of images to display in each row. If null, the code that renders the report chooses the number.</summary>
    public int? PerRow { get; init; }

    /// <summary>The images, row by row.</summary>
    public required IReadOnlyList<ReportImage> Images { get; init; }
}
