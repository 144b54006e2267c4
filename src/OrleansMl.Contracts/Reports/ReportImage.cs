namespace OrleansMl.Contracts.Reports;

/// <summary>A small uncompressed image.</summary>
public sealed record ReportImage
{
    /// <summary>The caption.</summary>
    public required string Caption { get; init; }

    /// <summary>The height in pixels.</summary>
    public required int Height { get; init; }

    /// <summary>The width in pixels.</summary>
    public required int Width { get; init; }

    /// <summary>The number of color channels: 1 for grayscale, 3 for RGB or 4 for RGBA.</summary>
    public required int Channels { get; init; }

    /// <summary>The image's pixel values in height × width × channels (HWC) layout. In JSON, the bytes are encoded as Base64.</summary>
    public required ReadOnlyMemory<byte> Pixels { get; init; }
}
