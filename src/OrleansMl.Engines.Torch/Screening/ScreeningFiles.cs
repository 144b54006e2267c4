using System.Globalization;
using System.Text;
using System.Text.Json;
using OrleansMl.Contracts.Datasets.Screening;
using OrleansMl.Core.Datasets.Export;
using OrleansMl.Core.Screening;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Jobs;

namespace OrleansMl.Engines.Torch.Screening;

/// <summary>Writes a ranking with the dataset's row numbers and labels.</summary>
internal sealed class ScreeningFiles(
    RowRanking ranking,
    IReadOnlyList<RowOrigin> origins,
    int[] labels,
    IReadOnlyList<string> classes
)
{
    private const int TopRows = 100;

    private static readonly string[] Splits = ["train", "validation", "test"];

    /// <summary>Returns the first rows of the ranking.</summary>
    public IReadOnlyList<SuspectRow> Top() => [.. ranking.Rows.Take(TopRows).Select(Describe)];

    /// <summary>Writes the ranking and the rows that a cleaned dataset leaves out.</summary>
    public RowScreeningOutcome Write(string directory, ScreeningResult result, Action pulse)
    {
        var outcome = new RowScreeningOutcome(
            result,
            Path.Combine(directory, ScreeningResult.RowsFile),
            Path.Combine(directory, ScreeningJob.RemovedFile)
        );

        // Removing the held-out rows that a model gets wrong would inflate its scores.
        var removed = ranking.Rows.Where(row =>
            row.Reason is SuspectReason.Backdoor
            || (row.Reason is not null && origins[row.Index].Split == 0)
        );
        File.WriteAllText(
            outcome.RemovedPath,
            JsonSerializer.Serialize(removed.Select(row => origins[row.Index].Row))
        );

        using var csv = new StreamWriter(outcome.RowsPath);
        csv.Write("row,split,given_label,suggested_label,score,flagged,reason,file,line\n");
        var line = new StringBuilder();
        foreach (var ranked in ranking.Rows)
        {
            pulse();
            var row = Describe(ranked);
            var origin = origins[ranked.Index];
            line.Clear().Append(CultureInfo.InvariantCulture, $"{row.Row},{row.Split}");
            CsvText.Append(line, row.GivenLabel, isFirst: false);
            CsvText.Append(line, row.SuggestedLabel, isFirst: false);
            line.Append(
                CultureInfo.InvariantCulture,
                $",{row.Score:G6},{(row.Reason is null ? "false" : "true")},{row.Reason?.ToString().ToLowerInvariant()}"
            );
            CsvText.Append(line, origin.File ?? origin.Image ?? "", isFirst: false);
            csv.Write(line.Append(CultureInfo.InvariantCulture, $",{origin.Line}\n"));
        }
        return outcome;
    }

    private SuspectRow Describe(RankedRow row) =>
        new()
        {
            Row = origins[row.Index].Row,
            Split = Splits[origins[row.Index].Split],
            GivenLabel = classes[labels[row.Index]],
            SuggestedLabel = classes[row.Suggested],
            Score = row.Score,
            Reason = row.Reason,
            Image = origins[row.Index].Image,
        };
}
