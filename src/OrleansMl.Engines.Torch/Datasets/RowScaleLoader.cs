using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Outcomes;
using OrleansMl.Core.Training.Architectures;

namespace OrleansMl.Engines.Torch.Datasets;

/// <summary>Loads each output's sample weights and exposures. The weights of outcomes multiply the sample weights.</summary>
internal sealed class RowScaleLoader
{
    private readonly DatasetVersionId _dataset;
    private readonly Source?[] _weights;
    private readonly Source?[] _exposures;
    private readonly int? _outcomeWeights;

    /// <summary>Appends the columns that it needs to <paramref name="columns"/>, the list of columns that each batch will have.</summary>
    public RowScaleLoader(ModelPlan plan, DatasetManifest dataset, List<string> columns)
    {
        var heads = plan.Predicting();
        _dataset = dataset.Id;
        _weights =
        [
            .. heads.Select(head =>
                head.SampleWeight is { } name
                    ? new Source(name, PositionOf(name), MeanOf(name), IsWeight: true)
                    : null
            ),
        ];
        _exposures =
        [
            .. heads.Select(head =>
                plan.Inputs.FirstOrDefault(input => input.Name == head.Exposure)
                    is { Column: var name }
                    ? new Source(name, PositionOf(name), Divisor: 1, IsWeight: false)
                    : null
            ),
        ];

        if (OutcomeSource.HasWeights(dataset))
            _outcomeWeights = PositionOf(OutcomeSource.WeightColumn);

        int PositionOf(string name)
        {
            if (!columns.Contains(name))
                columns.Add(name);
            return columns.IndexOf(name);
        }

        // Penalties and the minimum weight of a leaf would otherwise depend on the weights' unit.
        double MeanOf(string name) =>
            dataset
                .Statistics.First(split => split.Split == "train")
                .Columns.First(column => column.Column == name)
                .Mean!.Value;
    }

    /// <summary>The floats per row.</summary>
    public int Width => _weights.Count(IsWeighted) + _exposures.Count(source => source is not null);

    public SplitTable Allocate(SplitTable table, SpillDirectory? spill) =>
        table with
        {
            Targets =
            [
                .. table.Targets.Select(
                    (target, i) =>
                        target with
                        {
                            Weights = IsWeighted(_weights[i]) ? new(table.Rows, 1, spill) : null,
                            Exposures = _exposures[i] is null ? null : new(table.Rows, 1, spill),
                        }
                ),
            ],
        };

    /// <exception cref="InvalidInputException">A value is missing or out of range.</exception>
    public void Write(DatasetBatch batch, int row, SplitTable table, int index, long place)
    {
        var factor = _outcomeWeights is { } position
            ? OutcomeWeightOf(batch.Columns[position], row)
            : 1;
        for (var i = 0; i < _weights.Length; i++)
        {
            if (IsWeighted(_weights[i]))
                table.Targets[i].Weights![index][0] =
                    (float)factor
                    * (_weights[i] is { } weight ? Read(weight, batch, row, place) : 1);
            if (_exposures[i] is { } exposure)
                table.Targets[i].Exposures![index][0] = Read(exposure, batch, row, place);
        }
    }

    /// <summary>Reads a cell of <see cref="OutcomeSource.WeightColumn"/>.</summary>
    public static double OutcomeWeightOf(ColumnBatch column, int row) =>
        TableColumnWriter.IsMissing(column, row) ? 1 : TableColumnWriter.RawNumber(column, row);

    private bool IsWeighted(Source? weights) => weights is not null || _outcomeWeights is not null;

    private float Read(Source source, DatasetBatch batch, int row, long place)
    {
        var raw = TableColumnWriter.RawNumber(batch.Columns[source.Position], row);
        var value = (float)(raw / source.Divisor);
        if (float.IsFinite(value) && (source.IsWeight ? value >= 0 : value > 0))
            return value;

        var expected = source.IsWeight ? "a sample weight of at least 0" : "an exposure above 0";
        var actual = double.IsNaN(raw) ? "a missing value" : $"{raw}";
        throw new InvalidInputException(
            $"Row {place + 1:N0} of {_dataset}: expected {expected} in '{source.Column}', got {actual}. Correct or remove such rows, and import the dataset again."
        );
    }

    private sealed record Source(string Column, int Position, double Divisor, bool IsWeight);
}
