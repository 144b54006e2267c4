using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Kinds;
using OrleansMl.Engines.Torch.Acceleration;
using OrleansMl.Engines.Torch.Datasets;

namespace OrleansMl.Engines.Torch.Estimators;

/// <summary>The rows of a training's members. All rows are loaded only when they are first needed, so folds on a sample do without them.</summary>
/// <param name="load">Loads all rows as encoded for a model.</param>
/// <param name="loadSample">Loads the rows of <c>cross_validation.max_rows</c>.</param>
internal sealed class MemberTables(
    TrainingPlan plan,
    Func<TrainingPlan, TrainingTables> load,
    Func<TrainingPlan, TrainingTables> loadSample
)
{
    private IReadOnlyList<TrainingTables>? _all;
    private IReadOnlyList<TrainingTables>? _samples;

    public IReadOnlyList<MemberPlan> Members { get; } = plan.GetModels();

    public bool IsSampled => plan.CrossValidation?.MaxRows is not null;

    public TrainingTables this[int member] => (_all ??= LoadAll())[member];

    /// <summary>Returns the rows that a member's final model trains on.</summary>
    public SplitTable GetTrainingRows(int member) =>
        plan.CrossValidation is null ? this[member].Train : this[member].TrainAndValidation();

    /// <summary>Returns the rows that the folds divide.</summary>
    public SplitTable GetFoldRows(int member)
    {
        if (!IsSampled)
            return GetTrainingRows(member);

        _samples ??= [.. Members.Select(each => loadSample(each.Plan))];
        return _samples[member].TrainAndValidation();
    }

    private List<TrainingTables> LoadAll()
    {
        if (_samples is not null)
        {
            _samples = null;
            FreedMemory.Release(long.MaxValue);
        }
        return [.. Members.Select(each => load(each.Plan))];
    }
}
