using System.Text;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Parsing;

namespace OrleansMl.Data.Datasets.Tables;

/// <summary>A file's text encoding, by the rule of <see cref="StrictText"/>.</summary>
/// <param name="Encoding">The encoding, which throws on invalid bytes.</param>
/// <param name="MarkLength">The length of the byte order mark.</param>
internal sealed record FileEncoding(Encoding Encoding, int MarkLength)
{
    /// <summary>Also stands for text that was converted from another format.</summary>
    public static FileEncoding Utf8 { get; } = new(StrictText.Utf8, 0);

    public string Name => Encoding.WebName.ToLowerInvariant();

    public bool IsUtf8 => Encoding.CodePage == StrictText.Utf8.CodePage;

    public static FileEncoding Of(DatasetSourceFile file, string? option)
    {
        using var stream = new SourceStream(file);
        Span<byte> start = stackalloc byte[StrictText.MaxMarkLength];
        var (encoding, markLength) = StrictText.Choose(start[..stream.Read(start)], option);
        return new(encoding, markLength);
    }
}
