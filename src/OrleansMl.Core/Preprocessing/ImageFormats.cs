namespace OrleansMl.Core.Preprocessing;

/// <summary>Recognizes file formats by their first bytes, because extensions are often wrong.</summary>
public static class ImageFormats
{
    /// <summary>Returns <c>jpeg</c>, <c>png</c> or <c>webp</c>, or null for any other file.</summary>
    public static string? Detect(ReadOnlySpan<byte> file) =>
        file switch
        {
            [0xFF, 0xD8, 0xFF, ..] => "jpeg",
            [0x89, .. var rest] when rest.StartsWith("PNG"u8) => "png",
            { Length: >= 12 } when file.StartsWith("RIFF"u8) && file[8..].StartsWith("WEBP"u8) =>
                "webp",
            _ => null,
        };

    /// <summary>Returns the name of an image format that cannot be decoded, or null if the file has no such format.</summary>
    public static string? DetectUnsupported(ReadOnlySpan<byte> file)
    {
        if (file.Length >= 12 && file[4..].StartsWith("ftyp"u8))
        {
            var brands = file[8..Math.Min(file.Length, 32)];
            if (brands.IndexOf("avif"u8) >= 0)
                return "AVIF";
            return brands.StartsWith("he"u8) || brands.IndexOf("mif1"u8) >= 0 ? "HEIC" : null;
        }

        return file switch
        {
            [0x47, 0x49, 0x46, 0x38, ..] => "GIF",
            [0x49, 0x49, 0x2A, 0, ..] or [0x4D, 0x4D, 0, 0x2A, ..] => "TIFF",
            [0x42, 0x4D, _, _, _, _, 0, 0, 0, 0, ..] => "BMP",
            [0xFF, 0x0A, ..] or [0, 0, 0, 0x0C, 0x4A, 0x58, 0x4C, ..] => "JPEG XL",
            _ => null,
        };
    }
}
