using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Outcomes;
using OrleansMl.Core.Tensors;

namespace OrleansMl.Retraining.Core.Explanations;

/// <summary>Reads a row that <see cref="ServedRows"/> wrote.</summary>
public sealed class StoredInputs(string json)
{
    private readonly Dictionary<string, string?[]> _cells = ServedRows.ReadColumns([json]);

    /// <summary>The columns that have a value.</summary>
    public IEnumerable<string> Columns => _cells.Keys;

    public string? ValueOf(string column) => _cells.GetValueOrDefault(column)?[0];

    /// <summary>Returns the tensors that the version received; null if it rejects the stored values.</summary>
    public IReadOnlyList<InferenceTensor>? ToTensors(ModelSignature signature)
    {
        // Text is read as a request's is, so no value passes through a type that could change it.
        var inputs = PackedInputs
            .Expand(signature)
            .Inputs.DistinctBy(input => input.Column ?? input.Name)
            .ToList();
        var texts = inputs.ConvertAll(input => new DatasetColumn
        {
            Name = input.Column ?? input.Name,
            Kind = ColumnKind.Text,
            Nullable = true,
        });
        List<DatasetColumn> schema =
        [
            .. texts.Zip(inputs, (column, input) =>
                input.Kind is ColumnKind.Vector
                    ? column with
                    {
                        Kind = ColumnKind.Vector,
                        Shape = [ValueOf(column.Name)?.Split(',').Length ?? (int)input.Shape[^1]],
                    }
                    : column
            ),
        ];
        var row = new DatasetBatch(
            1,
            new byte[1],
            texts.ConvertAll(column => new ColumnBatch { Texts = [ValueOf(column.Name)] })
        );
        var columns = OutcomeBatches.Project(row, texts, schema).Columns;

        var mapping = DatasetInputs.Of(signature, schema);
        var read = mapping.Read(
            [
                .. mapping.Columns.Select(column =>
                    columns[OutcomeColumns.IndexOf(schema, column.Name)]
                ),
            ],
            [0]
        );
        return read.Refused.Count == 0 ? read.Tensors : null;
    }
}
