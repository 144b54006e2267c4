using System.Collections.Concurrent;
using System.Globalization;
using System.Security.Cryptography;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Lineage;
using OrleansMl.Services.Lineage;

namespace OrleansMl.Gateway.Datasets;

/// <summary>Tells which files a dataset doesn't have yet: the lineage knows each by its content. Thread-safe.</summary>
internal sealed class NewFiles(Derivations derivations, TimeProvider time)
{
    private const string FileThing = "file/";
    private const int MostRemembered = 100_000;

    /// <summary>A file that was written to so lately may not be whole yet.</summary>
    private static readonly TimeSpan Settled = TimeSpan.FromSeconds(3);

    // A folder is looked at again and again, and grows: what has not changed is not read.
    private readonly ConcurrentDictionary<
        (string Path, long Bytes, DateTime Written),
        ArtifactId
    > _contents = new();

    /// <summary>Those of the files that are to be imported, each content once.</summary>
    /// <param name="paths">All that lie there.</param>
    /// <param name="dataset">The dataset; null: there is none yet.</param>
    /// <param name="stop">Ends it.</param>
    public async Task<List<string>> FindAsync(
        IEnumerable<string> paths,
        DatasetSnapshot? dataset,
        CancellationToken stop
    )
    {
        OrderedDictionary<string, string> there = [];
        foreach (var path in paths)
            there.TryAdd(FileThing + (await ContentAsync(path, stop)).Hex, path);
        if (dataset is null)
            return [.. there.Values];
        var versions = $"data/{dataset.Name}@";
        var blocked = dataset
            .Verdicts.Where(verdict => verdict.IsBlocked)
            .Select(verdict => versions + verdict.Version.ToString(CultureInfo.InvariantCulture))
            .ToHashSet();
        List<string> news = [];
        foreach (var (thing, path) in there)
        {
            if (!(await derivations.FindUsesAsync(thing, stop)).Any(Has))
                news.Add(path);
        }
        return news;

        // Files that came together are kept back together. Once one of them is mended or gone, the others may be right.
        bool Has(Derivation version) =>
            version.Made.StartsWith(versions, StringComparison.Ordinal)
            && (
                !blocked.Contains(version.Made)
                || version.Inputs.All(input =>
                    !input.StartsWith(FileThing, StringComparison.Ordinal)
                    || there.ContainsKey(input)
                )
            );
    }

    private async Task<ArtifactId> ContentAsync(string path, CancellationToken stop)
    {
        var file = new FileInfo(path);
        TimeSpan age;
        while (
            (age = time.GetUtcNow().UtcDateTime - file.LastWriteTimeUtc) >= TimeSpan.Zero
            && age < Settled
        )
        {
            await Task.Delay(Settled - age, time, stop);
            file.Refresh();
        }
        var key = (path, file.Length, file.LastWriteTimeUtc);
        if (_contents.TryGetValue(key, out var known))
            return known;
        if (_contents.Count >= MostRemembered)
            _contents.Clear();
        await using var content = file.OpenRead();
        return _contents[key] = ArtifactId.FromDigest(await SHA256.HashDataAsync(content, stop));
    }
}
