using OrleansMl.Contracts.Search;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Search;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Services.Search;

/// <summary>Selects the trials that form one search's final model. While trials run, the selection tells how much time to reserve for it.</summary>
internal sealed class MemberSelection(
    ILocalArtifacts artifacts,
    SearchDocument search,
    IReadOnlyList<NamedSpace> spaces,
    SearchTrials trials
)
{
    /// <summary>How many of the best trials may become members.</summary>
    private const int Candidates = 12;

    /// <summary>The largest fraction of the budget that is reserved for the final model.</summary>
    private const double MaxReservedFraction = 0.45;

    /// <summary>The fraction of the budget by which a better model may be expected to overrun it.</summary>
    private const double MaxOverrunFraction = 0.1;

    /// <summary>The estimates are too rough to give up a better model for less.</summary>
    private const double MinOverrunSeconds = 3;

    private const double SimilarCostFactor = 1.5;

    private const string PredictionsPrefix = "answers.";

    private readonly int _maxMembers =
        FoundConfiguration.CanJoin(spaces) && search.Constraints.Count == 0 ? search.Ensemble : 1;

    private List<int> _candidates = [];
    private List<(SearchTrial Trial, int Weight)> _members = [];

    /// <summary>Returns the estimated seconds to score members on some folds and to train them on all rows.</summary>
    public double FinalSeconds(IEnumerable<SearchTrial> members, int folds) =>
        FinalTrainingCost.Seconds(members, folds, trials.ParallelFits, trial =>
            FinalTrainingCost.Growth(trial, SpaceOf(trial), trials.RowsFactor)
        );

    /// <summary>Returns how long before the end of the budget the trials must stop.</summary>
    public async Task<TimeSpan> ReserveAsync(SearchState state, CancellationToken cancellationToken)
    {
        var limit = search.Budget * MaxReservedFraction;
        var finalists = Finalists.Of(state, search.Constraints.Count > 0);
        if (finalists.Count == 0)
            return TimeSpan.Zero;

        // Trying every family matters more than an ensemble, or than scoring the final model on all folds.
        double seconds;
        if (SearchCoverage.FindUntried(state, spaces).Count > 0)
            seconds = FinalSeconds([finalists[0]], folds: 1);
        else
        {
            var members = await SelectAsync(finalists, state, _maxMembers, cancellationToken);
            seconds = FinalSeconds(members.Select(member => member.Trial), state.Folds);
        }

        seconds += FinalTrainingCost.OverheadSeconds(state, search.Budget);
        return TimeSpan.FromSeconds(Math.Min(seconds, limit.TotalSeconds));
    }

    /// <summary>Returns the best ensemble that can be scored on one fold and trained on all rows in time, or else the best trial.</summary>
    public async Task<List<(SearchTrial Trial, int Weight)>> SelectInTimeAsync(
        List<SearchTrial> finalists,
        SearchState state,
        double seconds,
        CancellationToken cancellationToken
    )
    {
        for (var max = _maxMembers; max > 1; max--)
        {
            var members = await SelectAsync(finalists, state, max, cancellationToken);
            if (FinalSeconds(members.Select(member => member.Trial), folds: 1) <= seconds)
                return members;
        }

        // A slightly late model is better than a worse one.
        return [(finalists[0], 1)];
    }

    /// <summary>
    /// Leaves out the finalists whose final training would end far beyond the budget. The first trial stays, because it is the safest model,
    /// and so do the linear models of a text and trials with encoders, because no other model comes close to them.
    /// </summary>
    /// <param name="seconds">The time left for training.</param>
    public List<SearchTrial> WithoutSlowTrials(
        List<SearchTrial> finalists,
        SearchState state,
        double seconds
    )
    {
        if (state.Encoders is not null)
            return finalists;

        // On a sample, even the first trial may take longer than the budget. Better models that take about as long must not lose to it.
        var first = state.SampleRows is null ? null : finalists.Find(trial => trial.Number == 1);
        var unavoidable = first is null
            ? finalists.Min(SecondsOf)
            : SimilarCostFactor * SecondsOf(first);
        var limit =
            Math.Max(seconds, unavoidable)
            + Math.Max(MinOverrunSeconds, MaxOverrunFraction * search.Budget.TotalSeconds);
        return finalists.FindAll(trial =>
            SecondsOf(trial) <= limit || trial.Number == 1 || SpaceOf(trial).IsLeading
        );

        double SecondsOf(SearchTrial trial) => FinalSeconds([trial], folds: 1);
    }

    private async Task<List<(SearchTrial Trial, int Weight)>> SelectAsync(
        List<SearchTrial> finalists,
        SearchState state,
        int max,
        CancellationToken cancellationToken
    )
    {
        // Members share their inputs. The best of each space are included, because models that err alike help little.
        var alike = finalists.FindAll(trial => InputsOf(trial) == InputsOf(finalists[0]));
        var candidates = alike
            .Take(Candidates)
            .Concat(alike.GroupBy(trial => trial.Space).SelectMany(space => space.Take(2)))
            .Distinct()
            .Where(trial => trial.HeldOut is not null)
            .ToList();
        if (max == 1 || candidates.Count < 2 || finalists[0].HeldOut is null)
            return [(finalists[0], 1)];

        var numbers = candidates.ConvertAll(trial => trial.Number);
        if (max == _maxMembers && numbers.SequenceEqual(_candidates))
            return _members;

        var choice = await ReadPredictionsAsync(candidates, state, cancellationToken);
        List<(SearchTrial, int)> members =
        [
            .. candidates.Zip(choice.Choose(max)).Where(pair => pair.Second > 0),
        ];
        if (members.Count == 0)
            members = [(finalists[0], 1)];
        if (max == _maxMembers)
        {
            _candidates = numbers;
            _members = members;
        }
        return members;
    }

    private NamedSpace SpaceOf(SearchTrial trial) =>
        spaces.Single(space => space.Name == trial.Space);

    private (bool, TextFeatures) InputsOf(SearchTrial trial)
    {
        var space = SpaceOf(trial);
        return (space.OmitsTime, space.Text);
    }

    private async Task<EnsembleChoice> ReadPredictionsAsync(
        List<SearchTrial> candidates,
        SearchState state,
        CancellationToken cancellationToken
    )
    {
        var predictions = new List<float[]>();
        float[] truths = [];
        foreach (var candidate in candidates)
        {
            using var lease = await artifacts.AcquireAsync(
                candidate.HeldOut!.Value,
                cancellationToken
            );
            var file = SafetensorsFile.Read(lease.Path);
            var outputs = file
                .Tensors.Where(tensor =>
                    tensor.Name.StartsWith(PredictionsPrefix, StringComparison.Ordinal)
                )
                .Select(tensor => tensor.Name[PredictionsPrefix.Length..])
                .Select(name =>
                    (
                        Answers: file.Get(PredictionsPrefix + name).AsSingles().ToArray(),
                        Truths: file.Get($"truths.{name}").AsSingles().ToArray()
                    )
                )
                .ToList();
            // Binary outputs are pooled as in multi-label classification. Otherwise only the first output is used.
            var counted = outputs
                .TakeWhile(output => IsFlags(output.Answers, output.Truths))
                .ToList();
            if (counted.Count == 0)
                counted = [outputs[0]];
            predictions.Add([.. counted.SelectMany(output => output.Answers)]);
            truths = [.. counted.SelectMany(output => output.Truths)];
        }
        return new EnsembleChoice(predictions, truths, state.HasNumbers)
        {
            UsesAbsoluteError = state.Metrics is [MetricNames.MeanAbsoluteError],
        };
    }

    private static bool IsFlags(float[] predictions, float[] truths) =>
        predictions.Length == truths.Length && truths.All(truth => truth is 0 or 1);
}
