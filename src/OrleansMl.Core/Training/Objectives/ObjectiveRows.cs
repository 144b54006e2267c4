using OrleansMl.Core.Training.Evaluators;

namespace OrleansMl.Core.Training.Objectives;

/// <summary>Turns the statistics that an objective's graph computes into rows for its evaluator, a batch at a time. Not thread-safe.</summary>
public sealed class ObjectiveRows(Objective objective)
{
    private readonly List<ScoredRow> _rows = [];

    /// <summary>The number of rows.</summary>
    public long Total => _rows.Count;

    /// <summary>Adds rows × <see cref="Objective.Width"/> statistics.</summary>
    public void Add(ReadOnlySpan<float> statistics)
    {
        for (var start = 0; start < statistics.Length; start += objective.Width)
            _rows.Add(objective.Score(statistics.Slice(start, objective.Width), _rows.Count));
    }

    /// <summary>Returns all rows, in their order.</summary>
    public UnitScores ToScores() => new(objective.Evaluator, objective.Complete(_rows));
}
