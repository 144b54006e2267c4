using System.Text.Json.Serialization;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Core.Datasets;

namespace OrleansMl.Core.Outcomes.Leaks;

/// <summary>
/// Looks for leaks that a table cannot show, in the requests that follow a user's training. An input that is set with the outcome has the
/// same placeholder in all of them, from the first on. One that has varied even once is honest, and a later fault of it is an incident.
/// </summary>
/// <param name="Source">The training's rows.</param>
/// <param name="Inputs">All inputs of its version.</param>
/// <param name="Until">The predictions up to this time have been counted.</param>
public sealed record LeakWatch(
    DatasetVersionId Source,
    IReadOnlyList<string> Inputs,
    IReadOnlyList<SuspectInput> Suspects,
    DateTimeOffset Until
)
{
    /// <summary>The most predictions to read for one call of <see cref="Add"/>.</summary>
    public const int RowsAtOnce = 500;

    // A health check or a load test repeats its requests, which says nothing about an input.
    private const int MaxRepetitions = 10;

    /// <summary>When a leak was last removed from the rows. Earlier versions rely on it, and their predictions mean nothing.</summary>
    public DateTimeOffset? RemovedAt { get; init; }

    /// <summary>Whether a cycle must call <see cref="Judge"/>.</summary>
    [JsonIgnore]
    public bool IsDue => Suspects.Any(each => each.Requests >= each.Needed);

    /// <param name="sample">Of the version's training rows.</param>
    public static LeakWatch Begin(RetrainedTask task, InputSample sample) =>
        new(
            task.Version.Lineage.Dataset!.Value,
            [.. task.Inputs.Distinct()],
            [
                .. sample
                    .Inputs.Where(input => input.Skill >= InputValues.MinSkill)
                    .Select(input => new SuspectInput(input.Column.Name)),
            ],
            task.Version.CreatedAt
        );

    /// <summary>Counts the predictions that are new to it, and drops the suspects that vary among them.</summary>
    /// <param name="version">The training's version. Earlier ones may have other inputs.</param>
    public LeakWatch Add(IEnumerable<OutcomeRow> predictions, int version)
    {
        var added = SelectServed(predictions, version).FindAll(row => row.Prediction.At > Until);
        if (added.Count == 0)
            return this;

        var columns = ServedRows.ReadColumns(added.ConvertAll(row => row.Prediction.Inputs!));
        var distinct = Enumerable
            .Range(0, added.Count)
            .DistinctBy(row =>
                string.Join('\n', Inputs.Select(input => columns.GetValueOrDefault(input)?[row]))
            )
            .Count();
        var requests = Math.Min(added.Count, MaxRepetitions * (distinct - 1));
        return this with
        {
            Until = added.Max(row => row.Prediction.At),
            Suspects =
            [
                .. from suspect in Suspects
                let values = (columns.GetValueOrDefault(suspect.Column) ?? [null])
                    .Select(HashOf)
                    .Distinct()
                    .ToList()
                where values is [var value] && value == (suspect.Value ?? value)
                select suspect with
                {
                    Value = values[0],
                    Requests = suspect.Requests + requests,
                },
            ],
        };
    }

    /// <summary>Decides on the suspects that are due. A value may be a season's, so it must outlast twice its longest run in the table.</summary>
    /// <param name="predictions">Some that were counted, and that no cycle has collected.</param>
    public (LeakWatch Watch, IReadOnlyList<UnsetInput> Leaks) Judge(
        InputSample sample,
        IEnumerable<OutcomeRow> predictions,
        int version
    )
    {
        var served = SelectServed(predictions, version)
            .Take(1)
            .Select(row => row.Prediction.Inputs!)
            .ToList();
        var columns = ServedRows.ReadColumns(served);
        List<SuspectInput> waiting = [];
        List<UnsetInput> leaks = [];
        foreach (var suspect in Suspects)
        {
            if (suspect.Requests < suspect.Needed || served.Count == 0)
            {
                waiting.Add(
                    suspect with
                    {
                        Needed = Math.Max(suspect.Needed, suspect.Requests + 1),
                    }
                );
                continue;
            }

            if (
                sample.Inputs.FirstOrDefault(each => each.Column.Name == suspect.Column)
                is not { } input
            )
                continue;

            var text = columns.GetValueOrDefault(suspect.Column)?[0];
            var value = Encode(input.Column, text);
            if (!input.IsPlaceholder(value))
                continue;

            var needed = (long)(2 * sample.Stride * input.FindLongestRun(value));
            if (suspect.Requests < needed)
                waiting.Add(suspect with { Needed = needed });
            else
                leaks.Add(new(suspect.Column, text, suspect.Requests));
        }

        return (this with { Suspects = waiting }, leaks);
    }

    private static List<OutcomeRow> SelectServed(
        IEnumerable<OutcomeRow> predictions,
        int version
    ) =>
        [.. predictions.Where(row => row.Prediction.IsServed && row.Prediction.Version >= version)];

    private static long HashOf(string? value) => unchecked((long)KeyHash.Of(value ?? ""));

    private static double Encode(DatasetColumn column, string? text)
    {
        var row = new DatasetBatch(1, [0], [ColumnBatch.OfMissing(column.Kind, 1)]);
        return InputValues.Encode(
            OutcomeBatches.Replace(row, [column], column.Name, (_, _) => text).Columns[0],
            0
        );
    }
}
