using System.Runtime.InteropServices;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Arrays;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Updates.Values;

namespace OrleansMl.Hosting.Comparisons;

/// <summary>A model output paired with its ground-truth column.</summary>
internal sealed class ScoredHead
{
    private readonly HeadPlan _head;
    private readonly Vocabulary _classes;

    private ScoredHead(HeadPlan head, DatasetColumn column)
    {
        _head = head;
        Column = column;
        _classes = Vocabulary.Of(head.Classes);
    }

    /// <summary>The ground-truth column.</summary>
    public DatasetColumn Column { get; }

    /// <summary>Finds an output's column.</summary>
    /// <exception cref="InvalidInputException">The dataset lacks the column.</exception>
    public static ScoredHead Of(HeadPlan head, IReadOnlyList<DatasetColumn> schema) =>
        new(
            head,
            schema.FirstOrDefault(column => column.Name == head.Column)
                ?? throw new InvalidInputException(
                    $"The dataset has no column '{head.Column}'. This column is needed to evaluate the model's output '{head.Name}'."
                )
        );

    /// <summary>Scores rows against the ground truth.</summary>
    /// <param name="metrics">Accumulates the results.</param>
    /// <param name="index">The head's index in the metrics.</param>
    /// <param name="outputs">The model's outputs for these rows.</param>
    /// <param name="groundTruth">The column's values for the whole batch.</param>
    /// <param name="rows">The row indexes within the batch.</param>
    public void Add(
        ModelMetrics metrics,
        int index,
        IReadOnlyList<InferenceTensor> outputs,
        ColumnBatch groundTruth,
        int[] rows
    )
    {
        switch (_head.Type)
        {
            case FeatureType.Category:
                metrics
                    .Category(index)
                    .Add(
                        Values(outputs, PlanSignature.ProbabilitiesOutput(_head)),
                        [.. rows.Select(row => ClassOf(groundTruth, row))]
                    );
                break;
            case FeatureType.Binary:
                metrics
                    .Binary(index)
                    .Add(
                        Values(outputs, PlanSignature.ProbabilityOutput(_head)),
                        [.. rows.Select(row => FlagOf(groundTruth, row))]
                    );
                break;
            case FeatureType.Number when _head.Shape.Count > 0:
                metrics
                    .Number(index)
                    .Add(
                        Values(outputs, _head.Name),
                        [.. rows.SelectMany(row => VectorOf(groundTruth, row))]
                    );
                break;
            default:
                metrics
                    .Number(index)
                    .Add(
                        Predictions(outputs),
                        [
                            .. rows.Select(row =>
                                (float)(NumberOf(groundTruth, row) - (_head.TargetOffset ?? 0))
                            ),
                        ]
                    );
                break;
        }
    }

    /// <summary>Returns a regression's predictions less the output's offset, which changes no metric.</summary>
    private ReadOnlySpan<float> Predictions(IReadOnlyList<InferenceTensor> outputs)
    {
        if (_head.TargetOffset is not { } offset)
            return Values(outputs, _head.Name);
        var values = outputs.First(output => output.Name == _head.Name).Data.Span;
        return Array.ConvertAll(MemoryMarshal.Cast<byte, double>(values).ToArray(), value =>
            (float)(value - offset)
        );
    }

    private static ReadOnlySpan<float> Values(
        IReadOnlyList<InferenceTensor> outputs,
        string name
    ) =>
        outputs.FirstOrDefault(output => output.Name == name) switch
        {
            { Datatype: "FP32" } found => MemoryMarshal.Cast<byte, float>(found.Data.Span),
            { Datatype: "FP64" } found => Array.ConvertAll(
                MemoryMarshal.Cast<byte, double>(found.Data.Span).ToArray(),
                static value => (float)value
            ),
            _ => throw new InvalidInputException(
                $"The model has no floating-point output '{name}' to evaluate; its outputs are {string.Join(", ", outputs.Select(static o => $"'{o.Name}' {o.Datatype}"))}."
            ),
        };

    private int ClassOf(ColumnBatch groundTruth, int row)
    {
        var name = CategoryText.Of(_head.Source ?? Column, groundTruth, row);
        return name is not null && _classes.IndexOf(name) is >= 0 and var index
            ? index
            : throw new InvalidInputException(
                $"Column '{Column.Name}' has {(name is null ? "a missing value" : $"the value '{name}'")}, which is not one of the model's {_head.Classes.Count} classes."
            );
    }

    private IEnumerable<float> VectorOf(ColumnBatch groundTruth, int row) =>
        Column.Kind is ColumnKind.Vector or ColumnKind.Tensor
        && TensorColumns.CellOf(Column, groundTruth, row) is { } cell
        && cell.Length == _head.TargetWidth()
            ? Enumerable.Range(0, cell.Length).Select(i => (float)cell[i])
            : throw new InvalidInputException(
                $"Column '{Column.Name}' must have {_head.TargetWidth()} values per row, but it is {DatasetSchemas.Describe(Column)}."
            );

    private bool FlagOf(ColumnBatch groundTruth, int row)
    {
        if (Missing(groundTruth, row))
            throw NoValue();
        if (_head.Tag is { } tag && groundTruth.Texts is { } texts)
            return tag.IsIn(texts[row]!);
        return groundTruth.Booleans is { } flags ? flags[row] : NumberOf(groundTruth, row) != 0;
    }

    private double NumberOf(ColumnBatch groundTruth, int row)
    {
        var value =
            Missing(groundTruth, row) ? double.NaN
            : groundTruth.Integers is { } integers ? integers[row]
            : groundTruth.Numbers?[row] ?? double.NaN;
        return double.IsNaN(value) ? throw NoValue() : value;
    }

    /// <summary>Whether a row has no value in a target column.</summary>
    public static bool Missing(ColumnBatch groundTruth, int row) =>
        (groundTruth.Missing is { } missing && missing[row])
        || (groundTruth.Tensors is { } tensors && tensors[row] is null)
        || (groundTruth.Texts is { } texts && texts[row] is null)
        || (groundTruth.Numbers is { } numbers && double.IsNaN(numbers[row]));

    private InvalidInputException NoValue() =>
        new(
            $"Column '{Column.Name}' has a missing or non-numeric value, so the prediction for that row cannot be evaluated."
        );
}
