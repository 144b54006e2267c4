using System.Runtime.CompilerServices;
using System.Text;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Export;
using OrleansMl.Core.Datasets.Identity;
using OrleansMl.Core.Labeling;
using OrleansMl.Core.Operations;
using OrleansMl.Labeling.Manual.Ledger;

namespace OrleansMl.Labeling.Manual;

/// <summary>Writes manual labels as CSV, with their rows' key columns, in the dataset's order. Rows that left the dataset come last.</summary>
internal sealed class LabelExport(LabelingWorkspaces workspaces, PositionReader reader)
{
    private const int ChunkRows = 8_192;

    /// <summary>Returns the file in chunks: one line per label, or with <paramref name="isResolved"/> one per row that has a manual label.</summary>
    public async IAsyncEnumerable<byte[]> WriteAsync(
        LabelingWorkspace workspace,
        bool isResolved,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        var labels = await workspaces.ReadLabelsAsync(workspace, cancellationToken);
        var index = workspace.Index;
        DatasetColumn[] columns =
        [
            .. workspace.Dataset.Schema.Where(column =>
                column.Shape.Count == 0 && workspace.Labeling.Key.Contains(column.Name)
            ),
        ];
        var entries = await DedicatedThread.RunAsync(
            () =>
                labels
                    .Entries.Where(entry => labels.MarksOf(entry).Length > 0)
                    .OrderBy(index.PositionOf)
                    .ToArray(),
            cancellationToken
        );

        yield return Header(columns, isResolved);
        foreach (var chunk in entries.Chunk(ChunkRows))
        {
            var values = await reader.ReadAsync(
                workspace.Dataset,
                columns,
                Array.ConvertAll(chunk, index.PositionOf),
                maxText: int.MaxValue,
                cancellationToken
            );
            var rows = chunk.Select(e => KeyValuePair.Create(index.IdOf(e), labels.MarksOf(e)));
            yield return await DedicatedThread.RunAsync(
                () => Lines(rows, columns, values, isResolved),
                cancellationToken
            );
        }
        foreach (var chunk in labels.Absent.Chunk(ChunkRows))
            yield return Lines(chunk, columns, values: null, isResolved);
    }

    private static byte[] Header(DatasetColumn[] columns, bool isResolved)
    {
        string[] own = isResolved
            ? [LabelColumns.Row, LabelColumns.Label]
            : [LabelColumns.Row, LabelColumns.Label, LabelColumns.Annotator, LabelColumns.Action];
        var text = new StringBuilder();
        CsvText.AppendLine(
            text,
            own.Concat(columns.Select(column => LabelColumns.HeaderOf(column.Name)))
        );
        return Encoding.UTF8.GetBytes(text.ToString());
    }

    private static byte[] Lines(
        IEnumerable<KeyValuePair<RowId, LabelMark[]>> rows,
        DatasetColumn[] columns,
        DatasetBatch? values,
        bool isResolved
    )
    {
        var text = new StringBuilder();
        foreach (var (row, (id, marks)) in rows.Index())
        {
            var name = $"{LabelColumns.RowPrefix}{id}";
            var data = columns.Select(
                (column, i) => values is null ? null : RowText.Of(column, values.Columns[i], row)
            );
            if (!isResolved)
                foreach (var mark in marks)
                    CsvText.AppendLine(
                        text,
                        [name, mark.Label, mark.Annotator, ActionOf(mark), .. data]
                    );
            else if (LabelMark.Resolve(marks) is { } label)
                CsvText.AppendLine(text, [name, label, .. data]);
        }
        return Encoding.UTF8.GetBytes(text.ToString());
    }

    private static string ActionOf(LabelMark mark) =>
        mark switch
        {
            { IsDecision: true } => "decide",
            { Label: null } => "skip",
            _ => "label",
        };
}
