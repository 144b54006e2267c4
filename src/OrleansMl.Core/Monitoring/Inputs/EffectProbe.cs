using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Incidents;
using OrleansMl.Core.Tensors;

namespace OrleansMl.Core.Monitoring.Inputs;

/// <summary>Reference rows to which a fault is applied, to see what it does to the predictions. Immutable.</summary>
/// <param name="columns">The columns of the plan's inputs, followed by the others that the model needs.</param>
/// <param name="codes">The values of the plan's inputs as the detector encodes them.</param>
public sealed class EffectProbe(
    SamplePlan plan,
    IReadOnlyList<DatasetColumn> columns,
    ColumnBatch[] values,
    double[][] codes
)
{
    internal const string UnknownCategory = "(a category that training never saw)";

    /// <summary>Returns the rows as the model's inputs.</summary>
    /// <param name="incident">The fault to apply; null for the rows as they are.</param>
    public InputRows ToInputs(Incident? incident)
    {
        double[][] changed = [.. codes];
        incident?.Replay(changed);

        DatasetColumn[] schema = [.. columns];
        ColumnBatch[] cells = [.. values];
        foreach (var column in incident?.Columns ?? [])
        {
            var input = plan.Inputs[column];
            var isText = input.Tensor.Datatype == TensorDatatypes.Bytes;
            if (input.Sampled.IsOpaque)
                cells[column] = WithMissing(values[column], changed[column]);
            else
            {
                schema[column] = new DatasetColumn
                {
                    Name = input.Column.Name,
                    Kind = isText ? ColumnKind.Text : ColumnKind.Number,
                };
                cells[column] = isText
                    ? ToTexts(column, changed[column])
                    : new ColumnBatch { Numbers = changed[column] };
            }
        }

        var inputs = DatasetInputs.Of(plan.Signature, schema);
        return inputs.Read(
            [
                .. inputs.Columns.Select(column =>
                    cells[Array.FindIndex(schema, each => each.Name == column.Name)]
                ),
            ],
            [.. Enumerable.Range(0, codes[0].Length)]
        );
    }

    private static ColumnBatch WithMissing(ColumnBatch column, double[] changed) =>
        column with
        {
            Texts = column
                .Texts?.Select((text, row) => double.IsNaN(changed[row]) ? null : text)
                .ToArray(),
            Numbers = column
                .Numbers?.Select((number, row) => double.IsNaN(changed[row]) ? double.NaN : number)
                .ToArray(),
            Missing = (column.Integers ?? (Array?)column.Booleans) is null
                ? null
                : Array.ConvertAll(changed, double.IsNaN),
        };

    private ColumnBatch ToTexts(int column, double[] changed)
    {
        var input = plan.Inputs[column];
        return new() { Texts = [.. changed.Select(Decode)] };

        string? Decode(double code, int row) =>
            double.IsNaN(code) ? null
            : code == codes[column][row] && values[column].Numbers is null
                ? CategoryText.Of(input.Column, values[column], row)
            : input.Sampled.Categories.ElementAtOrDefault((int)code) ?? UnknownCategory;
    }
}
