namespace OrleansMl.Core.Preprocessing;

/// <summary>The format and size of an image file.</summary>
/// <param name="Format"><c>jpeg</c>, <c>png</c> or <c>webp</c>, which is also the subtype of its media type.</param>
/// <param name="Height">The height in pixels, after EXIF rotation.</param>
/// <param name="Width">The width in pixels, after EXIF rotation.</param>
public sealed record ImageHeader(string Format, int Height, int Width);
