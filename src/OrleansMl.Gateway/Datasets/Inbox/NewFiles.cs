using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Artifacts;
using OrleansMl.Services.Lineage;

namespace OrleansMl.Gateway.Datasets.Inbox;

/// <summary>Finds the files, and the ends of grown files, that a dataset does not have yet. The lineage identifies files by their content. Thread-safe.</summary>
internal sealed class NewFiles(Derivations derivations, IArtifactStore store, TimeProvider time)
{
    private readonly ImportRecordReader _imports = new(derivations, store);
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
            : await _imports.ListAsync(dataset.Name, cancellationToken);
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
}
