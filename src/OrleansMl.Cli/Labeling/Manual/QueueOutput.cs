using System.Text;
using OrleansMl.Contracts.Labeling.Manual;
using OrleansMl.Core.Datasets.Export;
using OrleansMl.Core.Labeling;
using OrleansMl.Core.Operations;

namespace OrleansMl.Cli.Labeling.Manual;

/// <summary>Prints rows to label or review, or writes them to a file that can be filled in and imported.</summary>
internal static class QueueOutput
{
    private const int MaxPrintedColumns = 8;

    public static async Task WriteAsync(
        CliSession session,
        LabelQueue queue,
        string? path,
        bool isReview
    )
    {
        if (path is null)
        {
            session.Result(queue, () => Print(session, queue, isReview));
            return;
        }

        // The byte order mark makes Excel read the file as UTF-8.
        OutputFile.RequireFolder(path);
        await File.WriteAllTextAsync(path, ToCsv(queue, isReview), Encoding.UTF8, session.Stopping);
        session.Result(queue, () =>
        {
            session.Line($"{path}: {Plurals.Count(queue.Rows.Count, "row")}");
            ManualLabelText.Notes(session, queue.Notes);
        });
    }

    private static void Print(CliSession session, LabelQueue queue, bool isReview)
    {
        var columns = queue.Columns.Take(MaxPrintedColumns).ToList();
        string[] header = ["row", .. ReviewHeader(isReview), .. columns];
        if (queue.Rows.Count == 0)
            session.Line(isReview ? "no labels to review" : "no rows are left in this order");
        else
            session.Table(
                Array.ConvertAll(header, ManualLabelText.Cell),
                queue.Rows.Select(row =>
                    Array.ConvertAll(
                        [
                            row.Id,
                            .. ReviewCells(row, isReview),
                            .. columns.Select(c => row.Values[c]),
                        ],
                        ManualLabelText.Cell
                    )
                )
            );

        if (queue.Rows.Count > 0 && queue.Columns.Count > columns.Count)
            session.Line(
                $"note: {columns.Count} of {queue.Columns.Count} columns are shown. To get all columns, use --output or --json."
            );
        if (queue.Rows.Any(row => row.Images.Count > 0))
            session.Line(
                "note: To see the images, use the web console. To get their pixel values, use --json."
            );
        ManualLabelText.Notes(session, queue.Notes);
    }

    private static string ToCsv(LabelQueue queue, bool isReview)
    {
        var text = new StringBuilder();
        string[] actionHeader = isReview ? [LabelColumns.Action] : [];
        string[] action = isReview ? ["decide"] : [];
        CsvText.AppendLine(
            text,
            [
                LabelColumns.Row,
                LabelColumns.Label,
                .. actionHeader,
                .. ReviewHeader(isReview),
                .. queue.Columns.Select(LabelColumns.HeaderOf),
            ]
        );
        foreach (var row in queue.Rows)
            CsvText.AppendLine(
                text,
                [
                    LabelColumns.RowPrefix + row.Id,
                    null,
                    .. action,
                    .. ReviewCells(row, isReview),
                    .. queue.Columns.Select(column => row.Values[column]),
                ]
            );
        return text.ToString();
    }

    private static string[] ReviewHeader(bool isReview) =>
        isReview ? ["current_label", "suggested_label", "review_reason"] : [];

    private static string?[] ReviewCells(QueuedRow row, bool isReview)
    {
        if (!isReview)
            return [];

        var votes = string.Join(", ", row.Annotators.Select(a => $"{a.Annotator}: {a.Label}"));
        var reason = row.Annotators.Count > 1 ? $"{row.Reason} ({votes})" : row.Reason;
        return [row.Label, row.Suggested, reason];
    }
}
