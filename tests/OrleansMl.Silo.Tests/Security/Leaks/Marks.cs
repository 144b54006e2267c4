using System.IO.Compression;
using System.Text;

namespace OrleansMl.Silo.Tests.Security.Leaks;

internal static class Marks
{
    private const double Number = 93.1408271;

    private static readonly (Mark Mark, byte[] Bytes)[] All =
    [
        .. Enum.GetValues<Mark>().Select(mark => (mark, Encoding.ASCII.GetBytes(Of(mark)))),
        (Mark.Learner, BitConverter.GetBytes(Number)),
    ];

    /// <summary>Returns a mark's text, which is valid as a value and as a name, and which no encoding escapes.</summary>
    public static string Of(Mark mark) =>
        mark is Mark.Learner
            ? FormattableString.Invariant($"{Number}")
            : $"zq{mark.ToString().ToLowerInvariant()}qz";

    /// <summary>Finds the marks in a response, and in its files if it is a zip archive.</summary>
    public static List<Mark> In(byte[] response)
    {
        List<Mark> found =
        [
            .. All.Where(each => response.AsSpan().IndexOf(each.Bytes) >= 0)
                .Select(each => each.Mark),
        ];
        if (!response.AsSpan().StartsWith("PK\u0003\u0004"u8))
            return found;

        using var archive = new ZipArchive(new MemoryStream(response));
        foreach (var entry in archive.Entries)
        {
            using var file = entry.Open();
            using var bytes = new MemoryStream();
            file.CopyTo(bytes);
            found.AddRange(In(bytes.ToArray()));
        }
        return found;
    }
}
