using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using static System.FormattableString;

namespace OrleansMl.Data.Datasets;

/// <summary>Rows of pairs of IDX files: the columns <c>image</c> and <c>label</c>, or images alone.</summary>
internal sealed class IdxSource : IRowSource
{
    private readonly IReadOnlyList<IdxPair> _pairs;
    private readonly byte?[] _splits;
    private readonly string[] _classNames;
    private readonly DataOptions _options;

    public IdxSource(DatasetImportRequest request, DataOptions options)
    {
        _options = options;
        _classNames = [.. request.ClassNames];
        if (request.ColumnKinds.Keys.FirstOrDefault() is { } column)
            throw new InvalidInputException(
                $"Column '{column}': column types cannot be set for an IDX import. If you want the labels as text instead of numbers, specify class names."
            );
        _pairs = IdxPair.Open(request.Files, options);
        try
        {
            _splits = [.. _pairs.Select(p => SplitOf(p, request.Splits))];
        }
        catch
        {
            Dispose();
            throw;
        }
        if (_classNames.Length > 0 && _pairs[0].Labels is null)
        {
            Dispose();
            throw new InvalidInputException(
                "Class names were specified, but the images have no label file."
            );
        }
        var shape = _pairs[0].Images.Dimensions.Skip(1).ToArray();
        Schema =
        [
            new DatasetColumn
            {
                Name = "image",
                Kind = ColumnKind.Image,
                Shape = shape.Length == 2 ? [.. shape, 1] : shape,
            },
            .. _pairs[0].Labels is null
                ? []
                : (DatasetColumn[])
                    [
                        new DatasetColumn
                        {
                            Name = "label",
                            Kind = _classNames.Length > 0 ? ColumnKind.Text : ColumnKind.Integer,
                        },
                    ],
        ];
    }

    public IReadOnlyList<string> Reading =>
        _pairs[0].Labels is null
            ?
            [
                "No label file was provided. The images are imported without labels and can be used for self-supervised representation learning.",
            ]
            : [];

    public IReadOnlyList<DatasetColumn> Schema { get; }

    public bool ProvidesTestSplit => _splits.Contains(DatasetSplits.Test);

    public long BytesTotal => _pairs.Sum(p => p.Images.FileLength + (p.Labels?.FileLength ?? 0));

    public long BytesRead => _pairs.Sum(p => p.Images.FilePosition + (p.Labels?.FilePosition ?? 0));

    public IEnumerable<SourceBatch> ReadBatches(CancellationToken cancellationToken)
    {
        var imageBytes = _pairs[0].Images.RowBytes;
        var max = (int)Math.Clamp(_options.MaxBytesPerBatch / imageBytes, 1, _options.RowsPerBatch);
        max = Math.Min(max, Math.Max(1, _pairs.Max(p => p.Images.Rows)));
        var pixels = new byte[max * imageBytes];
        var labels = new byte[max];
        var integers = new long[_classNames.Length == 0 ? max : 0];
        var texts = new string?[_classNames.Length == 0 ? 0 : max];
        ColumnBatch[] columns =
        [
            new ColumnBatch { Pixels = pixels },
            .. _pairs[0].Labels is null ? []
            : _classNames.Length == 0 ? (ColumnBatch[])[new ColumnBatch { Integers = integers }]
            : [new ColumnBatch { Texts = texts }],
        ];
        for (var p = 0; p < _pairs.Count; p++)
        {
            var pair = _pairs[p];
            for (var read = 0; read < pair.Images.Rows; )
            {
                cancellationToken.ThrowIfCancellationRequested();
                var rows = Math.Min(max, pair.Images.Rows - read);
                pair.Images.ReadRows(pixels.AsSpan(0, rows * imageBytes));
                pair.Labels?.ReadRows(labels.AsSpan(0, rows));
                for (var row = 0; pair.Labels is not null && row < rows; row++)
                    if (_classNames.Length == 0)
                        integers[row] = labels[row];
                    else
                        texts[row] = ClassOf(labels[row], read + row, pair.Labels.Name);
                yield return new SourceBatch(rows, columns, _splits[p]);
                read += rows;
            }
            pair.Images.CheckEnd();
            pair.Labels?.CheckEnd();
        }
    }

    public void Dispose()
    {
        foreach (var pair in _pairs)
            pair.Dispose();
    }

    // Test files are honored under every policy; other splits come from file names only under Given.
    private static byte? SplitOf(IdxPair pair, SplitPolicy policy)
    {
        var split = DatasetSplits.OfFileName(pair.Images.Name);
        if (policy.Kind == SplitKind.Given && policy.Column is null)
            return split ?? throw GivenSplit.Unknown(pair.Images.Name);
        return split == DatasetSplits.Test ? split : null;
    }

    private string ClassOf(byte label, int row, string file) =>
        label < _classNames.Length
            ? _classNames[label]
            : throw new InvalidInputException(
                Invariant(
                    $"{file}: row {row + 1} has label {label}; expected 0 to {_classNames.Length - 1}, because {_classNames.Length} class names were specified."
                )
            );
}
