using System.Globalization;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Lineage;
using OrleansMl.Core.Artifacts;
using OrleansMl.Services.Lineage;

namespace OrleansMl.Gateway.Datasets.Inbox;

/// <summary>Finds the files, and the ends of grown files, that a dataset does not have yet. The lineage identifies files by their content. Thread-safe.</summary>
internal sealed class NewFiles(Derivations derivations, IArtifactStore store, TimeProvider time)
{
    private const string FileNodePrefix = "file/";

    private readonly FileHashes _hashes = new(time);

    /// <summary>Returns the files to import, each content once, and notes on lines that are left for later.</summary>
    /// <param name="paths">All files of the inbox.</param>
    /// <param name="dataset">The dataset; null if it does not exist yet.</param>
    /// <param name="appends">Whether rows are appended. Otherwise a changed file replaces them, and is imported whole.</param>
    public async Task<(List<InboxFile> Files, List<string> Notes)> FindAsync(
        IEnumerable<string> paths,
        DatasetSnapshot? dataset,
        bool appends,
        CancellationToken cancellationToken
    )
    {
        OrderedDictionary<ArtifactId, InboxFile> present = [];
        foreach (var path in paths)
        {
            var file = await _hashes.ReadAsync(path, cancellationToken);
            present.TryAdd(file.Content, file);
        }

        var earlier = dataset is null
            ? []
            : await ListEarlierAsync(dataset.Name, cancellationToken);
        HashSet<int> blocked =
        [
            .. dataset
                ?.Verdicts.Where(verdict => verdict.IsBlocked)
                .Select(verdict => verdict.Version)
                ?? [],
        ];
        var accepted = earlier
            .Where(file => !blocked.Contains(file.Version))
            .Select(file => file.Content)
            .ToHashSet();
        var prefixes = await FindPrefixesAsync(
            present.Values.Where(file => appends && !accepted.Contains(file.Content)),
            earlier,
            cancellationToken
        );
        ForgetSupersededImports(
            earlier,
            blocked,
            [.. present.Keys, .. prefixes.Values.SelectMany(found => found)]
        );

        var known = earlier.Select(file => file.Content).ToHashSet();
        List<InboxFile> news = [.. present.Values.Where(file => !known.Contains(file.Content))];
        if (!appends)
            return (news, []);

        var files = new List<InboxFile>();
        var notes = new List<string>();
        foreach (var file in news)
        {
            var start = earlier
                .Where(old =>
                    old.MayHaveGrownInto(file) && prefixes[file.Content].Contains(old.Content)
                )
                .MaxBy(old => (old.Bytes, old.Version));
            var scan = await RecordScan.RunAsync(
                file.Path,
                file.Bytes,
                start?.Bytes ?? 0,
                cancellationToken
            );
            var isIncomplete = scan?.CompleteBytes < file.Bytes;
            if (isIncomplete)
                notes.Add(
                    $"the last line of {file.Name} is incomplete and is left for a later run to import"
                );

            var whole = file with { Bytes = scan?.CompleteBytes ?? file.Bytes };
            if (start is null || scan is null)
            {
                if (!isIncomplete || !scan!.IsHeaderOnly)
                    files.Add(
                        whole with
                        {
                            IsRewritten =
                                start is not null || earlier.Exists(old => old.Name == file.Name),
                        }
                    );
            }
            else if (scan.FirstNewLine is { } line)
                files.Add(
                    whole with
                    {
                        FirstLine = line,
                        Truncated = scan.CompletesKnownRow ? (start.Version, start.Name) : null,
                    }
                );
        }
        return (files, notes);
    }

    /// <summary>Files that arrived together are blocked together. Once one of them is fixed or removed, the others are imported again.</summary>
    private static void ForgetSupersededImports(
        List<EarlierFile> earlier,
        HashSet<int> blocked,
        HashSet<ArtifactId> present
    )
    {
        var superseded = earlier
            .Where(file => !present.Contains(file.Content))
            .Select(file => file.Version)
            .Intersect(blocked)
            .ToHashSet();
        earlier.RemoveAll(file => superseded.Contains(file.Version));
    }

    /// <summary>Returns, for each file, the hashes of those prefixes that are as long as an earlier file.</summary>
    private static async Task<Dictionary<ArtifactId, HashSet<ArtifactId>>> FindPrefixesAsync(
        IEnumerable<InboxFile> files,
        List<EarlierFile> earlier,
        CancellationToken cancellationToken
    )
    {
        Dictionary<ArtifactId, HashSet<ArtifactId>> prefixes = [];
        foreach (var file in files)
            prefixes[file.Content] = await FileHashes.OfPrefixesAsync(
                file,
                earlier.Where(old => old.MayHaveGrownInto(file)).Select(old => old.Bytes!.Value),
                cancellationToken
            );
        return prefixes;
    }

    private async Task<List<EarlierFile>> ListEarlierAsync(
        string dataset,
        CancellationToken cancellationToken
    )
    {
        var prefix = $"data/{dataset}@";
        List<EarlierFile> files = [];
        await foreach (
            var import in derivations.ListDerivationsAsync(prefix, "import", cancellationToken)
        )
        {
            var version = int.Parse(import.Made[prefix.Length..], CultureInfo.InvariantCulture);
            files.AddRange(
                import.Sources?.Select(file => new EarlierFile(
                    version,
                    file.Name,
                    file.Content,
                    file.Bytes
                )) ?? await ListUnrecordedAsync(import, version, cancellationToken)
            );
        }
        return files;
    }

    /// <summary>Release 0.2.0 recorded no sizes, and names only as text. The store knows a size until it collects the upload.</summary>
    private async Task<List<EarlierFile>> ListUnrecordedAsync(
        Derivation import,
        int version,
        CancellationToken cancellationToken
    )
    {
        var names = import.Text.Split(", ");
        List<EarlierFile> files = [];
        foreach (
            var input in import.Inputs.Where(input =>
                input.StartsWith(FileNodePrefix, StringComparison.Ordinal)
            )
        )
        {
            var content = ArtifactId.FromDigest(
                Convert.FromHexString(input[FileNodePrefix.Length..])
            );
            var stored = await store.FindAsync(content, cancellationToken);
            files.Add(
                new EarlierFile(
                    version,
                    names.ElementAtOrDefault(files.Count) ?? "",
                    content,
                    stored?.Bytes
                )
            );
        }
        return files;
    }
}
