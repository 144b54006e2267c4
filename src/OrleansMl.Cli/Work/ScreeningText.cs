using OrleansMl.Cli.Work;
using OrleansMl.Contracts.Datasets.Screening;
using OrleansMl.Core.Screening;

[assembly: ResultText<ScreeningText, ScreeningResult>(ScreeningDocument.Kind)]

namespace OrleansMl.Cli.Work;

/// <summary>Prints the result of a screening.</summary>
internal sealed class ScreeningText : IResultText<ScreeningResult>
{
    private const int ShownRows = 10;

    public static void Show(CliSession session, ScreeningResult result)
    {
        session.Line(
            $"{result.Dataset}: {result.Rows:N0} rows screened, {result.Mislabeled:N0} flagged as mislabeled, {result.Poisoned:N0} as poisoned"
        );
        session.Line(
            $"estimated label noise {100 * result.NoiseRate:0.0}%, out-of-fold accuracy {result.Accuracy:0.000}"
        );
        if (result.Threshold is { } threshold)
            session.Line($"threshold for flagging a row as mislabeled: score {threshold:0.000}");
        foreach (var backdoor in result.Backdoors)
        {
            var pixels = backdoor.Pixels.Select(pixel =>
                $"({pixel.Y}, {pixel.X}, {pixel.Channel}) = {pixel.Value}"
            );
            session.Line(
                $"BACKDOOR: {backdoor.Rows:N0} rows labeled '{backdoor.Label}' share a pattern in '{backdoor.Column}'. Most of these rows appear to belong to other classes. The pattern's pixels (y, x, channel): {string.Join(", ", pixels)}"
            );
        }

        session.Table(
            result.Top.Take(ShownRows),
            ("row", row => $"{row.Row} {row.Image}".TrimEnd()),
            ("split", row => row.Split),
            ("given", row => row.GivenLabel),
            ("suggested", row => row.SuggestedLabel),
            ("score", row => $"{row.Score:0.000}"),
            ("flagged as", row => row.Reason?.ToString().ToLowerInvariant() ?? "")
        );
        foreach (var note in result.Notes)
            session.Line($"note: {note}");
    }
}
