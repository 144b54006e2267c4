using OrleansMl.Core.Comparisons;
using OrleansMl.Core.Outcomes;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Core.Training.Tasks.Classification;

namespace OrleansMl.Retraining.Core.Reporting;

/// <summary>The two classes of a binary model, and what its wrong decisions cost.</summary>
internal sealed class DecisionCosts
{
    private readonly string? _negative;
    private readonly (double FalsePositive, double FalseNegative)? _costs;

    public DecisionCosts(RetrainedTask task)
    {
        if (!task.IsClassifier || task.Classes is not [_, _] classes)
            return;

        Positive = ClassSpelling.Find(
            classes,
            PositiveClasses.FindRecorded(task.Version, task.Config.Outputs[0].Name) ?? classes[1]
        ) ?? classes[1];
        _negative = classes.First(name => name != Positive);
        _costs = task.Costs;
    }

    /// <summary>Null unless the model has two classes.</summary>
    public string? Positive { get; }

    /// <summary>Whether the training sets costs.</summary>
    public bool AreSet => _costs is not null;

    public static double ProbabilityOf(PredictedValue value, string label) =>
        value.Probabilities?.GetValueOrDefault(value.MatchClass(label), value.Rest) ?? 0;

    /// <summary>Returns a constant with the class that costs least.</summary>
    public PredictedValue Decide(PredictedValue constant) =>
        _costs is var (falsePositive, falseNegative)
            ? constant with
            {
                Label =
                    falseNegative * ProbabilityOf(constant, Positive!)
                    > falsePositive * ProbabilityOf(constant, _negative!)
                        ? Positive
                        : _negative,
            }
            : constant;

    /// <summary>Returns the cost of a prediction's class; 0 if it is right, or if no costs are set.</summary>
    public double Of(PredictedValue value, string? label) =>
        (IsPositive(value, value.Label), IsPositive(value, label)) switch
        {
            (true, false) => _costs?.FalsePositive,
            (false, true) => _costs?.FalseNegative,
            _ => null,
        } ?? 0;

    public bool IsPositive(PredictedValue value, string? label) =>
        label is not null
        && Positive is not null
        && value.MatchClass(label) == value.MatchClass(Positive);
}
