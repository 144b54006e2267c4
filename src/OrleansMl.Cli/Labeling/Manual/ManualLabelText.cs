using System.Globalization;
using OrleansMl.Contracts.Labeling.Manual;
using OrleansMl.Core.Labeling;

namespace OrleansMl.Cli.Labeling.Manual;

/// <summary>Prints the results of manual labeling.</summary>
internal static class ManualLabelText
{
    private const int MaxCell = 100;

    public static string Describe(LabelChange change) =>
        change.Action switch
        {
            LabelAction.Label => $"labeled row {change.Row} as {change.Label}",
            LabelAction.Decide => $"decided row {change.Row} as {change.Label}",
            LabelAction.Skip => $"skipped row {change.Row}",
            LabelAction.Remove => $"row {change.Row} has no label from you",
            _ => $"row {change.Row} has no review decision",
        };

    public static void Show(CliSession session, LabelReceipt receipt)
    {
        session.Line($"labels stored: {TextFormat.Count(receipt.Stored)}");
        Notes(session, receipt.Notes);
    }

    public static void Show(CliSession session, LabelProgress progress)
    {
        session.Line(
            $"{TextFormat.Count(progress.Labeled)} of {TextFormat.Count(progress.Rows)} distinct rows of {progress.Dataset} are labeled, {TextFormat.Count(progress.Manual)} of them manually"
        );
        session.Line(
            $"test rows: {progress.Test}, ties: {progress.Ties}, skipped: {progress.Skipped}, reviewed: {progress.Reviewed}"
        );
        Counts(session, "class", "rows", progress.Classes);
        if (progress.Annotators.Count > 0)
            Counts(session, "annotator", "labels", progress.Annotators);
        Notes(session, progress.Notes);
    }

    public static void Show(CliSession session, LabelAgreement agreement)
    {
        session.Line(
            $"rows with several labels: {TextFormat.Count(agreement.Rows)}, disputed: {TextFormat.Count(agreement.Conflicts)}"
        );
        session.Line($"Krippendorff's alpha: {Statistic(agreement.Alpha)}");
        if (agreement.Pairs.Count > 0)
            session.Table(
                agreement.Pairs,
                ("annotator", pair => Cell(pair.First)),
                ("other", pair => Cell(pair.Second)),
                ("rows", pair => TextFormat.Count(pair.Rows)),
                ("agreement", pair => Statistic(pair.Agreement)),
                ("kappa", pair => Statistic(pair.Kappa))
            );
        Notes(session, agreement.Notes);
    }

    public static void Notes(CliSession session, IEnumerable<string> notes)
    {
        foreach (var note in notes)
            session.Line($"note: {note}");
    }

    /// <summary>Shortens a text to one line, without the control characters that would drive the terminal.</summary>
    public static string Cell(string? text) =>
        string.Concat(
            RowText.Shorten(text ?? "", MaxCell).Select(c => char.IsControl(c) ? ' ' : c)
        );

    private static string Statistic(double? value) =>
        value?.ToString("0.000", CultureInfo.InvariantCulture) ?? "undefined";

    private static void Counts(
        CliSession session,
        string name,
        string unit,
        IReadOnlyList<LabelCount> counts
    ) =>
        session.Table(
            counts,
            (name, count => Cell(count.Name)),
            (unit, count => TextFormat.Count(count.Count))
        );
}
