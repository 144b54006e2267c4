using OrleansMl.Contracts.Code;
using OrleansMl.Contracts.Search;
using OrleansMl.Core.Search;
using OrleansMl.Core.Training.Metrics;

namespace OrleansMl.Core.Code.Search;

/// <summary>Samples the trials of a search over code with the sampler of the other searches.</summary>
internal sealed class CodeSearchPlan(CodeSearchDocument document)
{
    private const string SpaceName = "code";

    private readonly SearchPlan _plan = new(
        [new NamedSpace(SpaceName, document.GetSpace().Parameters, [])],
        [MetricNames.Loss],
        document.Method,
        document.Seed,
        document.Parallel
    );

    /// <summary>Returns the next trial's values; null if earlier trials must end first, or if no untried values are left.</summary>
    public IReadOnlyDictionary<string, string>? Next(IReadOnlyList<CodeTrial> trials) =>
        _plan.Next([.. trials.Select(ToSearchTrial)])?.Values;

    // A failed trial ranks last, so that the sampler avoids its values.
    private SearchTrial ToSearchTrial(CodeTrial trial) =>
        new()
        {
            Number = trial.Number,
            Space = SpaceName,
            Values = trial.Values,
            Folds = 1,
            IsDone = trial.Phase is CodeTrialPhase.Completed,
            IsPruned = trial.Phase is not (CodeTrialPhase.Completed or CodeTrialPhase.Running),
            Metrics = new Dictionary<string, double>
            {
                [MetricNames.Loss] = (
                    document.Direction is SearchDirection.Maximize ? -trial.Score : trial.Score
                ) ?? double.PositiveInfinity,
            },
        };
}
