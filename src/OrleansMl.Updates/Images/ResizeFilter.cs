namespace OrleansMl.Updates.Images;

/// <summary>The interpolation of a resize. The filters are antialiased, as in Pillow.</summary>
public enum ResizeFilter
{
    /// <summary>The triangle filter.</summary>
    Bilinear,

    /// <summary>The Catmull-Rom filter.</summary>
    Bicubic,

    /// <summary>The three-lobed Lanczos filter.</summary>
    Lanczos,
}
