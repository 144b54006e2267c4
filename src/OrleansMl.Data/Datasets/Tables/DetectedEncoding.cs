using System.Text;

namespace OrleansMl.Data.Datasets.Tables;

/// <summary>A file's text encoding.</summary>
/// <param name="Name">The encoding's usual name.</param>
/// <param name="Encoding">The encoding, configured to throw on invalid bytes.</param>
/// <param name="MarkLength">The length of the byte order mark.</param>
/// <param name="IsSettled">Whether a full scan, a byte order mark or the caller confirmed the encoding. Otherwise it was inferred from the file's start.</param>
internal sealed record DetectedEncoding(
    string Name,
    Encoding Encoding,
    int MarkLength,
    bool IsSettled
)
{
    public bool IsUtf8 => Encoding.CodePage == 65001;
}
