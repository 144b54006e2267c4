using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Connections;
using OrleansMl.Contracts.Deletion;
using OrleansMl.Contracts.Serving.Backtests;
using OrleansMl.Core.Erasure;
using OrleansMl.Services.Work;

namespace OrleansMl.Services.Erasure;

/// <summary>A task, run or scoring job, read from its stored state because its grain hides it while it is in the trash.</summary>
/// <param name="SubmittedAt">When it was submitted.</param>
/// <param name="HasEnded">Whether it has ended.</param>
/// <param name="Source">An erased dataset version or topic that it read, if any.</param>
/// <param name="KeepsRows">Whether its results hold rows or weights, even where they contain no identifier.</param>
internal sealed partial record StoredTask(
    ResourceRef Resource,
    DateTimeOffset SubmittedAt,
    bool HasEnded,
    string? Source,
    bool KeepsRows
)
{
    public ScoringDestination? Destination { get; init; }

    /// <summary>Returns null for the state of any other grain.</summary>
    public static StoredTask? Parse(StoredState state, ErasureAttempt attempt, WorkKinds kinds)
    {
        var kind = Mentions.KindOf(state.Type);
        if (kind is not (DeletionKinds.Task or DeletionKinds.Run or DeletionKinds.Job))
            return null;

        var stored = JsonNode.Parse(state.Json)!;
        var root = stored["trashed"] ?? stored;
        if (root["spec"] is not { } spec)
            return null;

        var traits =
            kind is DeletionKinds.Task ? kinds.TraitsOf((string?)spec["kind"] ?? "") : null;
        var stateMachine = root["course"] ?? root;
        var submittedAt = (DateTimeOffset)stateMachine["submittedAt"]!;
        var inputs =
            $"{spec["dataset"]} {spec["openRows"]} {spec["data"]?["source"]} {spec["featureSources"]} {root["derivation"]?["inputs"]} {spec["document"]}";
        var datasets = DatasetVersion()
            .Matches(inputs)
            .Select(match => $"data/{match.Groups["id"]}")
            .ToList();
        var source = datasets
            .Append($"topic/{spec["topic"]}")
            .FirstOrDefault(input => attempt.HasRead(input, submittedAt));
        var hasEnded = (string?)stateMachine["phase"] is "succeeded" or "failed" or "cancelled";

        // Later uploads have skipped the rows.
        if (
            hasEnded
            && traits?.ReadUploadedColumns is { } readColumns
            && submittedAt <= attempt.FirstRequestedAt
            && MayHaveUploadedValues(root, state.Key, attempt, readColumns)
        )
            source ??= datasets.Find(input => BacktestUploads.IsUpload(input.Split('@')[0]));

        return new(
            new(kind, state.Key),
            submittedAt,
            hasEnded,
            source,
            traits is null or { KeepsRows: true }
        )
        {
            Destination = spec["writeTo"].Deserialize<ScoringDestination>(ContractsJson.Options),
        };
    }

    /// <summary>
    /// The task's uploads are purged when it ends, but its files keep the time and label of each row. So it is deleted if the erasure
    /// would have searched any of their cells.
    /// </summary>
    private static bool MayHaveUploadedValues(
        JsonNode task,
        string id,
        ErasureAttempt attempt,
        Func<string, IReadOnlyList<string>> readColumns
    )
    {
        if ((string?)task["result"] is not { } json)
            return task["files"] is JsonArray { Count: > 0 };

        return attempt.ValuesInRows(id).MayIdentifyRowsOf(readColumns(json));
    }

    [GeneratedRegex(
        @"(?<![\w./-])(data/)?(?<id>[a-z0-9._-]{1,100}@[0-9]+)",
        RegexOptions.ExplicitCapture,
        Timeout.Infinite
    )]
    private static partial Regex DatasetVersion();
}
