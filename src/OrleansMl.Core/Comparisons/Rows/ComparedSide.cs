using OrleansMl.Contracts.Models;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Inference;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Tensors;

namespace OrleansMl.Core.Comparisons.Rows;

/// <summary>One version in a comparison, with the outputs to evaluate.</summary>
internal sealed record ComparedSide(
    ModelVersionId Model,
    RowInputs Inputs,
    IReadOnlyList<ComparedOutput> Outputs
) : IDisposable
{
    private readonly Dictionary<string, UnknownLabels> _unknownByOutput = [];

    /// <summary>What was noticed about the rows so far.</summary>
    public SidePredictions Notes { get; } = new();

    /// <summary>Whether the version has scored any row so far.</summary>
    public bool HasScored { get; private set; }

    /// <summary>The predictions that replace the served model's on the rows that it has learned; null if there are none.</summary>
    public JudgedRows? Judged { get; init; }

    /// <summary>The judged fit, if it predicts in place of a served model that may have learned any of the rows. The side disposes it.</summary>
    public IInferenceSession? JudgedModel { get; set; }

    /// <summary>Returns a warning about the rows that the version cannot score; null if there are none.</summary>
    public string? DescribeRejected() =>
        Notes.RejectedRows == 0
            ? null
            : $"{Model} cannot score {Plurals.Count(Notes.RejectedRows, "row")}, which the metrics omit. First error: {Notes.FirstRejection?.TrimEnd('.')}.";

    /// <summary>Counts a true label that matches no class of an output.</summary>
    public void CountUnknown(ComparedOutput output, string label)
    {
        if (!_unknownByOutput.TryGetValue(output.Name, out var labels))
        {
            labels = new UnknownLabels();
            _unknownByOutput[output.Name] = labels;
        }
        labels.Add(label);
    }

    /// <summary>Returns a warning for each output with labels that match no class.</summary>
    public IEnumerable<string> DescribeUnknownLabels() =>
        Outputs
            .Select(output =>
                _unknownByOutput
                    .GetValueOrDefault(output.Name)
                    ?.Describe($"{Model}", output.Truth.Name)
            )
            .OfType<string>();

    /// <summary>Joins a batch with the version's features.</summary>
    public async Task<InputBatch> JoinAsync(
        IReadOnlyDictionary<string, ColumnBatch> columns,
        IImageFiles images,
        int count,
        CancellationToken cancellationToken
    )
    {
        var joined = await Inputs.JoinAsync(
            [.. Inputs.Columns.Select(column => columns[column.Name])],
            count,
            cancellationToken
        );

        return joined.WithImages(images);
    }

    /// <summary>Returns the scored predictions for each output, keyed by row.</summary>
    public Dictionary<int, ScoredPrediction>[] Score(
        Dictionary<string, ColumnBatch> columns,
        SidePredictions predictions
    )
    {
        HasScored |= predictions.Parts.Count > 0;
        Notes.AddNotes(predictions);
        return [.. Outputs.Select(ScoreOutput)];

        Dictionary<int, ScoredPrediction> ScoreOutput(ComparedOutput output)
        {
            var scored = new Dictionary<int, ScoredPrediction>();
            foreach (
                var (value, row) in predictions.Parts.SelectMany(part =>
                    output.Read(part.Outputs).Zip(part.Rows)
                )
            )
            {
                var placed = output.Context is { } context
                    ? context.Apply(value, name => columns[name], row)
                    : value;
                if (
                    placed is null
                    || output.Score(placed, columns[output.Truth.Name], row) is not { } prediction
                )
                    continue;

                scored[row] = prediction;
                if (prediction.UnknownLabel is { } label)
                    CountUnknown(output, label);
            }
            return scored;
        }
    }

    public void Dispose()
    {
        Inputs.Dispose();
        JudgedModel?.Dispose();
    }
}
