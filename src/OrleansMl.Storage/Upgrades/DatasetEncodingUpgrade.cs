using System.IO.Compression;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace OrleansMl.Storage.Upgrades;

/// <summary>
/// Releases 0.2.0 to 0.8.0 detected a file's encoding, and recorded it only in a note such as "4 rows; encoded as windows-1252". Later
/// appends, syncs and flows need it as an option of the version.
/// </summary>
internal static partial class DatasetEncodingUpgrade
{
    // Release 0.2.0 wrote "text in". An import in parts names the files to which a note applies.
    [GeneratedRegex(
        @"\A[0-9,]+ rows?(.*; (encoded as|text in) (?<encoding>[\w.:-]+)|;| \(in |\z)",
        RegexOptions.ExplicitCapture | RegexOptions.NonBacktracking
    )]
    private static partial Regex Summary { get; }

    public static void Apply(JsonObject version)
    {
        if (version["manifest"] is JsonObject manifest)
            SetEncoding(manifest, FindSummaries(manifest["reading"]));
        else if (version["packed"] is JsonObject packed)
            ApplyToPacked(packed);
    }

    private static void ApplyToPacked(JsonObject packed)
    {
        var header = packed["header"]!.AsObject();
        if (header["form"]?["encoding"] is not null)
            return;

        var delta = Convert.FromBase64String((string)packed["delta"]!);
        using var json = new BrotliStream(new MemoryStream(delta), CompressionMode.Decompress);
        var summaries = FindSummaries(JsonNode.Parse(json)!["reading"]!["added"]);
        SetEncoding(header, summaries);

        // An append keeps the dataset's encoding, although its own files may be ASCII. And a delta omits the notes that its base has too.
        if (
            (summaries.Count == 0 || header["parent"] is not null)
            && header["form"]?["encoding"] is null
            && packed["base"] is not null
        )
            packed["hasBaseEncoding"] = true;
    }

    private static List<Match> FindSummaries(JsonNode? notes) =>
        [
            .. (notes?.AsArray() ?? [])
                .Select(note => Summary.Match((string)note!))
                .Where(match => match.Success),
        ];

    private static void SetEncoding(JsonObject manifest, List<Match> summaries)
    {
        var encodings = summaries.Select(summary => summary.Groups["encoding"]);
        if (encodings.FirstOrDefault(group => group.Success) is { } encoding)
            (manifest["form"] ??= new JsonObject())["encoding"] ??= encoding.Value;
    }
}
