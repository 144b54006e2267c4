using System.Globalization;
using System.Text.RegularExpressions;
using OrleansMl.Contracts;
using OrleansMl.Core.Connections.Buckets;
using static System.FormattableString;

namespace OrleansMl.Data.Datasets.Lakes.Delta;

/// <summary>Finds the files that make up a table's newest version. The listing decides, since <c>_last_checkpoint</c> may be stale.</summary>
internal sealed partial class DeltaLogFiles
{
    public const string Folder = "_delta_log/";

    private readonly string _table;
    private readonly Dictionary<string, BucketObject> _byKey;
    private readonly Dictionary<long, BucketObject> _commits = [];

    /// <exception cref="InvalidInputException">Commits are missing.</exception>
    public DeltaLogFiles(string table, IReadOnlyList<BucketObject> listing)
    {
        _table = table;
        _byKey = listing.ToDictionary(listed => listed.Key);
        List<(long Version, string Id, long Parts, BucketObject File)> checkpoints = [];
        Version = -1;
        foreach (var listed in listing)
        {
            if (LogFile().Match(listed.Key) is not { Success: true } name)
                continue;

            var version = Parse(name.Groups["version"]);
            Version = Math.Max(Version, version);
            if (!name.Groups["checkpoint"].Success)
                _commits[version] = listed;
            else if (name.Groups["parts"] is { Success: true } parts)
                checkpoints.Add((version, parts.Value, Parse(parts), listed));
            else
                checkpoints.Add((version, listed.Key, 1, listed));
        }

        // A checkpoint that lacks parts is still being written, or its writer failed.
        var newest = checkpoints
            .Where(part => part.File.Bytes > 0)
            .GroupBy(part => (part.Version, part.Id, part.Parts), part => part.File)
            .Where(checkpoint => checkpoint.Count() == checkpoint.Key.Parts)
            .MaxBy(checkpoint => checkpoint.Key.Version);
        Checkpoint = [.. newest?.AsEnumerable() ?? []];

        var checkpointed = newest?.Key.Version ?? -1;
        if (Version < 0)
            throw Incomplete("any commit");
        Commits = FindCommitsAfter(checkpointed)
            ?? throw Incomplete(Invariant($"the commit of version {FindGap(checkpointed)}"));
    }

    public long Version { get; }

    /// <summary>The parts of the newest complete checkpoint, if there is one.</summary>
    public IReadOnlyList<BucketObject> Checkpoint { get; }

    /// <summary>The commits after the checkpoint, in order.</summary>
    public IReadOnlyList<BucketObject> Commits { get; }

    /// <summary>Returns null if one of the commits was cleaned up.</summary>
    public List<BucketObject>? FindCommitsAfter(long version) =>
        FindGap(version) <= Version
            ? null
            : [.. _commits.Where(c => c.Key > version).OrderBy(c => c.Key).Select(c => c.Value)];

    public BucketObject FindSidecar(string name) =>
        _byKey.GetValueOrDefault($"{Folder}_sidecars/{name}")
        ?? throw Incomplete($"the checkpoint's sidecar '{name}'");

    private static long Parse(Group digits) =>
        long.Parse(digits.ValueSpan, CultureInfo.InvariantCulture);

    [GeneratedRegex(
        @"^_delta_log/00(?<version>[0-9]{18})\.(json|(?<checkpoint>checkpoint)\.(parquet|[0-9]{10}\.(?<parts>[0-9]{10})\.parquet|[^./]+\.(json|parquet)))\z",
        RegexOptions.ExplicitCapture
    )]
    private static partial Regex LogFile();

    private long FindGap(long after)
    {
        var version = after + 1;
        while (_commits.ContainsKey(version))
            version++;
        return version;
    }

    private InvalidInputException Incomplete(string what) =>
        new(
            $"The log of the Delta Lake table '{_table}' is incomplete: it lacks {what}. Restore or copy the entire {Folder} folder."
        );
}
