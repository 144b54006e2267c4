using OrleansMl.Contracts.Training;
using OrleansMl.Core.Training.Evaluators;

namespace OrleansMl.Core.Reports.Tasks;

/// <summary>The rows of a report on a named task, scored by the task's evaluator.</summary>
/// <param name="Rows">The rows' columns. Their targets are unused.</param>
/// <param name="Scores">One scored row for each of them; empty if the dataset has no labels.</param>
/// <param name="Evaluation">The metrics of all rows.</param>
internal sealed record TaskRows(ReportRows Rows, UnitScores Scores, Evaluation Evaluation)
{
    /// <summary>The columns that no slice is formed by: the ground truth, and the ID of the query.</summary>
    public IReadOnlyList<string> Unsliced { get; init; } = [];

    /// <summary>If the model flags rows, whether each flag is wrong, or without labels whether it is set; otherwise null.</summary>
    public bool[]? FlagErrors { get; init; }

    /// <summary>Shuffles one input after the other; null if the model reads no table.</summary>
    public Func<IEnumerable<ShuffledInput>>? Shuffle { get; init; }

    /// <summary>Why single rows have no score of their own; null if they do.</summary>
    public string? SliceObstacle { get; init; }

    public bool HasLabels => Scores.Rows.Count > 0;
}
