using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Training.Architectures;

namespace OrleansMl.Engines.Torch.Datasets;

/// <summary>Loads probabilistic labels next to the hard ones, and keeps the rows that labeling functions labeled out of the test split.</summary>
internal sealed class ProbabilityLoader
{
    private const byte TestSplit = 2;

    private readonly DatasetVersionId _dataset;
    private readonly (ProbabilisticLabels Labels, int Source)[] _labels;
    private readonly int[]?[] _probabilities;

    /// <summary>Appends the columns that it needs to <paramref name="columns"/>, the list of columns that each batch will have.</summary>
    public ProbabilityLoader(ModelPlan plan, DatasetManifest dataset, List<string> columns)
    {
        var heads = plan.Predicting();
        _dataset = dataset.Id;
        _labels =
        [
            .. ProbabilisticLabels
                .FindAll(dataset, heads.Select(head => head.Column))
                .Select(labels => (labels, Append(labels.Source))),
        ];
        _probabilities =
        [
            .. heads.Select(head =>
                ProbabilisticTargets.ColumnsOf(head, dataset)?.Select(Append).ToArray()
            ),
        ];

        int Append(string column)
        {
            columns.Add(column);
            return columns.Count - 1;
        }
    }

    /// <summary>The number of probabilities of each output; 0 for hard labels.</summary>
    public IReadOnlyList<int> Widths => [.. _probabilities.Select(columns => columns?.Length ?? 0)];

    /// <summary>Whether a row is left out of the test split.</summary>
    public bool Excludes(DatasetBatch batch, int row)
    {
        foreach (var (labels, source) in _labels)
        {
            if (batch.Splits[row] == TestSplit && !labels.IsScored(batch.Columns[source], row))
                return true;
        }
        return false;
    }

    /// <summary>Copies a row's probabilities to a table. They are scaled to a sum of 1, because the model may lack a class.</summary>
    /// <exception cref="InvalidInputException">The values are not probabilities.</exception>
    public void Write(DatasetBatch batch, int row, SplitTable table, int index, long place)
    {
        for (var head = 0; head < _probabilities.Length; head++)
        {
            if (_probabilities[head] is not { } columns)
                continue;

            var values = table.Targets[head].Probabilities![index];
            var sum = 0f;
            var isValid = true;
            for (var k = 0; k < values.Length; k++)
            {
                values[k] = (float)TableColumnWriter.RawNumber(batch.Columns[columns[k]], row);
                sum += values[k];
                isValid &= values[k] is >= 0 and <= 1;
            }
            if (!isValid || sum == 0)
                throw new InvalidInputException(
                    $"Row {place + 1:N0} of {_dataset} has the label probabilities {string.Join(", ", values.ToArray())}. Expected numbers from 0 to 1 that are not all 0."
                );

            foreach (ref var value in values)
                value /= sum;
        }
    }
}
