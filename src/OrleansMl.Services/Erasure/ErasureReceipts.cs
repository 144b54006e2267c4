using OrleansMl.Contracts.Erasure;
using OrleansMl.Core.Erasure;

namespace OrleansMl.Services.Erasure;

/// <summary>Writes the receipt from the findings of an attempt's last pass.</summary>
internal static class ErasureReceipts
{
    /// <summary>The kind of the place that stands for an offline silo.</summary>
    public const string SiloKind = "silo";

    private static readonly string[] NeverErased =
    [
        "Backups, exports, downloads, import folders, and whatever was sent to devices, brokers, webhooks or consumers.",
        "The databases and buckets of connections, including the tables and prefixes that scoring jobs wrote to, and the encrypted object keys that a synced dataset remembers until its versions are deleted.",
        "Files that users' code wrote outside the cluster's storage, and the temporary files of running work.",
        "Log files and telemetry, whose error messages can quote a cell.",
        "Disks of silos that the cluster no longer lists, until they start again; old object versions in S3 or Blob Storage, and freed disk blocks.",
        "Values that are misspelled or in an unusual format, part of a longer identifier, in a numeric cell of someone else's row, shown in an image, or encoded: Base64, UTF-16, binary numbers outside tables, such as weights, and compression other than one level of gzip, ZIP or Parquet.",
        "Aggregates such as metrics, monitoring histograms, and features and learned keys that also cover other rows, and records that never had an identifier, such as the outcomes and outliers that monitoring logs.",
        "The state of stateful models and cached responses, until they expire; manual labels of a labeling in the trash.",
        "What models learned from data that the cluster does not hold: imported and federated models, and expired events.",
    ];

    public static ErasureReceipt Create(ErasureAttempt attempt, DateTimeOffset now)
    {
        var state = attempt.State;
        var isDryRun = attempt.State.Receipt.IsDryRun;
        var left = isDryRun ? [] : attempt.Found;
        List<ErasurePlace> remaining =
        [
            .. left.Select(place =>
                place with
                {
                    Detail =
                        $"{place.Detail}: {attempt.Failures.GetValueOrDefault((place.Kind, place.Name), "still present after several passes")}",
                }
            ),
            .. attempt.Unerasable.Distinct(),
        ];
        var unfinished = left.Select(place => (place.Kind, place.Name)).ToHashSet();

        return state.Receipt with
        {
            FinishedAt = now,
            IsComplete =
                !isDryRun
                && remaining.Count == 0
                && state.Models.Values.All(model => model.IsDeleted),
            Erased = isDryRun
                ? [.. attempt.Found.Distinct()]
                : [.. state.Begun.Where(place => !unfinished.Contains((place.Kind, place.Name)))],
            Remaining = remaining,
            Models = [.. state.Models.Values],
            OutOfReach =
            [
                .. DescribeScope(attempt.Record),
                .. attempt
                    .Excused.Distinct()
                    .Select(place =>
                        $"Declared unrelated: {place.Kind} {place.Name}: {place.Detail.Split(';')[0]}."
                    ),
                .. attempt.OutOfReach.Select(note => attempt.Values.Everywhere.Redact(note)),
                .. NeverErased,
            ],
        };
    }

    /// <summary>Records that a silo which missed an erasure has cleaned its disk. The receipt may then be complete.</summary>
    public static ErasureState AddCleanedSilo(
        ErasureState state,
        string silo,
        string nameInReceipts
    )
    {
        state = state with { CleanedSilos = [.. state.CleanedSilos.Union([silo])] };
        var receipt = state.Receipt;
        if (
            receipt.Remaining.FirstOrDefault(each =>
                (each.Kind, each.Name) == (SiloKind, nameInReceipts)
            )
            is not { } place
        )
            return state;

        List<ErasurePlace> remaining = [.. receipt.Remaining.Where(each => each != place)];
        return state with
        {
            Receipt = receipt with
            {
                IsComplete = remaining.Count == 0 && receipt.Models.All(model => model.IsDeleted),
                Erased =
                [
                    .. receipt.Erased,
                    place with
                    {
                        Detail = "its caches and unreferenced files, after it returned",
                    },
                ],
                Remaining = remaining,
            },
        };
    }

    private static IEnumerable<string> DescribeScope(ErasureRecord record)
    {
        if (record.Hashes.Any(hash => hash.SearchLength == 0))
            yield return "Other columns, free text, notes, error messages, scoring requests and files, for the values that were matched only in the named columns. Short or common values are matched that way unless 'match' is 'everywhere'.";
        if (record.Project is { } project)
            yield return $"Everything outside project '{project}', including what other projects derived from its shared resources.";
    }
}
