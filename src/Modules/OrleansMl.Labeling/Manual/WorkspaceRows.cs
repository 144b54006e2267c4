using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Labeling.Manual;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Images;
using OrleansMl.Core.Labeling;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Search.Probes;

namespace OrleansMl.Labeling.Manual;

/// <summary>Reads a labeling's rows, for people and for the learner.</summary>
internal sealed class WorkspaceRows(PositionReader reader, ILocalArtifacts artifacts)
{
    private const int MaxShownText = 10_000;
    private const long MaxQueueBytes = 4L << 20;

    private const int MaxSampleRows = 20_000;
    private const int MaxSampleText = 2_000;
    private const long MaxSampleBytes = 128L << 20;

    /// <summary>Returns how many rows a sample can hold.</summary>
    public static int SampleLimit(LabelingWorkspace workspace) =>
        Math.Clamp(
            Math.Min(workspace.RowsWithin(MaxSampleBytes), DecodableRows(workspace.Dataset)),
            LabelQueue.MaxRows,
            MaxSampleRows
        );

    /// <summary>Validates the number of rows requested, and lowers it for large images.</summary>
    public static int QueueLimit(LabelingWorkspace workspace, int count) =>
        count is >= 1 and <= LabelQueue.MaxRows
            ? Math.Min(count, workspace.RowsWithin(MaxQueueBytes))
            : throw new InvalidInputException(
                $"count: expected an integer from 1 to {LabelQueue.MaxRows}, got {count}."
            );

    /// <summary>Reads and encodes some entries.</summary>
    public async Task<FeatureSample> SampleAsync(
        LabelingWorkspace workspace,
        IEnumerable<int> entries,
        CancellationToken cancellationToken
    )
    {
        // A serial number says nothing about a row's class or its similarity to others.
        var key = workspace.Labeling.Key;
        DatasetColumn[] inputs =
        [
            .. workspace.Shown.Where(column =>
                column.Kind is not ColumnKind.Integer || key.Count > 1 || key[0] != column.Name
            ),
        ];

        var (sorted, rows) = await ReadAsync(
            workspace,
            inputs,
            entries,
            MaxSampleText,
            cancellationToken
        );
        using var images = await OpenImagesAsync(workspace, inputs, rows, cancellationToken);
        return await DedicatedThread.RunAsync(
            () =>
            {
                var decoded = inputs
                    .Zip(rows.Columns, (column, values) =>
                        LabelingImages.ToPixels(column, values, images, cancellationToken)
                    )
                    .ToList();
                return new FeatureSample(
                    sorted,
                    RowFeaturizer.Build(
                        decoded.ConvertAll(c => c.Column),
                        decoded.ConvertAll(c => c.Values),
                        rows.Rows
                    )
                );
            },
            cancellationToken
        );
    }

    /// <summary>Returns the chosen entries with their values, in the given order.</summary>
    public async Task<LabelQueue> ShowAsync(
        LabelingWorkspace workspace,
        IReadOnlyList<(int Entry, string Reason)> chosen,
        CancellationToken cancellationToken
    )
    {
        var (sorted, rows) = await ReadAsync(
            workspace,
            workspace.Shown,
            chosen.Select(choice => choice.Entry),
            MaxShownText,
            cancellationToken
        );
        var columns = workspace
            .Shown.Zip(rows.Columns)
            .ToLookup(c => c.First.Kind is ColumnKind.Image or ColumnKind.ImageFile);
        using var images = await OpenImagesAsync(
            workspace,
            workspace.Shown,
            rows,
            cancellationToken
        );
        return new LabelQueue
        {
            Classes = workspace.Labeling.Classes,
            Columns = [.. columns[false].Select(column => column.First.Name)],
            Rows = await DedicatedThread.RunAsync(
                () => chosen.Select(choice => Show(choice.Entry, choice.Reason)).ToArray(),
                cancellationToken
            ),
        };

        QueuedRow Show(int entry, string reason)
        {
            var row = Array.IndexOf(sorted, entry);
            return new QueuedRow
            {
                Id = workspace.Index.IdOf(entry).ToString(),
                Split = DatasetSplits.Names[rows.Splits[row]],
                Reason = reason,
                Values = columns[false]
                    .ToDictionary(c => c.First.Name, c => RowText.Of(c.First, c.Second, row)),
                Images =
                [
                    .. columns[true]
                        .Select(c => Image(c.First, c.Second, row, images))
                        .OfType<RowImage>(),
                ],
            };
        }
    }

    // A sample is decoded while the annotator waits, and the time depends on the size of the files.
    private static int DecodableRows(DatasetManifest dataset) =>
        dataset.ImagePacks is null
            ? MaxSampleRows
            : (int)Math.Min(MaxSampleRows, MaxSampleBytes * dataset.Rows / dataset.Bytes);

    private Task<DatasetImages> OpenImagesAsync(
        LabelingWorkspace workspace,
        IReadOnlyList<DatasetColumn> columns,
        DatasetBatch rows,
        CancellationToken cancellationToken
    ) =>
        DatasetImages.OpenAsync(
            artifacts,
            workspace.Dataset,
            rows.Columns.Where((_, i) => columns[i].Kind is ColumnKind.ImageFile)
                .SelectMany(values => values.Texts ?? []),
            cancellationToken
        );

    private static RowImage? Image(
        DatasetColumn column,
        ColumnBatch values,
        int row,
        DatasetImages images
    )
    {
        if (column.Kind is ColumnKind.ImageFile)
            return values.Texts![row] is { } hash
                ? LabelingImages.Show(column.Name, images.Read(hash))
                : null;

        var size = column.Shape.Aggregate(1, (product, side) => product * side);
        return new RowImage
        {
            Column = column.Name,
            Shape = column.Shape,
            Pixels = Convert.ToBase64String(values.Pixels.AsSpan(row * size, size)),
        };
    }

    private async Task<(int[] Entries, DatasetBatch Rows)> ReadAsync(
        LabelingWorkspace workspace,
        IReadOnlyList<DatasetColumn> columns,
        IEnumerable<int> entries,
        int maxText,
        CancellationToken cancellationToken
    )
    {
        int[] sorted = [.. entries.OrderBy(workspace.Index.PositionOf)];
        var positions = Array.ConvertAll(sorted, workspace.Index.PositionOf);
        return (
            sorted,
            await reader.ReadAsync(
                workspace.Dataset,
                columns,
                positions,
                maxText,
                cancellationToken
            )
        );
    }
}
