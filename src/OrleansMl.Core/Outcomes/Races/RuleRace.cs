using OrleansMl.Core.Training.Evaluators;
using static System.FormattableString;

namespace OrleansMl.Core.Outcomes.Races;

/// <summary>The part of the race of continuous training that scores the served model against the application's rule.</summary>
public sealed record RuleRace
{
    private const double MaxLacking = 0.01;

    public KnownRule Known { get; init; } = new();

    public RuleComparison Scores { get; init; } = new();

    /// <summary>The fraction of the latest outcomes whose request had no prediction of the rule.</summary>
    public double Lacking { get; init; }

    /// <summary>Returns the state after some newly collected outcomes.</summary>
    /// <param name="sound">At least one, in the order of their predictions.</param>
    /// <param name="counts">Whether an outcome's served prediction is scored. The rule learns its rates from all.</param>
    public RuleRace Add(
        RetrainedTask task,
        IReadOnlyList<OutcomeRow> sound,
        Func<OutcomeRow, bool> counts,
        double discount
    )
    {
        var loss = new RaceLoss(task);
        var (predictions, known) = Known.Score(
            [
                .. sound.Select(row =>
                    (KnownRule.Find(row.Prediction), row.Truth!.Value, row.Weight)
                ),
            ],
            task.IsClassifier ? task.Classes : null
        );
        List<(OutcomeRow Row, PredictedValue? Rule)> counted =
        [
            .. sound.Zip(predictions).Where(each => counts(each.First)),
        ];
        return new()
        {
            Known = known,
            Lacking =
                counted.Count == 0 ? Lacking : counted.Average(each => each.Rule is null ? 1 : 0),
            Scores = Scores.Add(
                task,
                [
                    .. from each in counted
                    where each.Rule is not null
                    select (
                        each.Row.Prediction.Value,
                        each.Rule,
                        each.Row.Truth!.Value,
                        loss.WeightOf(each.Row)
                    ),
                ],
                discount
            ),
        };
    }

    /// <summary>Returns the defeat by the rule, or null. The rule cannot replace a model whose callers do not send its prediction.</summary>
    public Defeat? FindDefeat(RetrainedTask task) =>
        Lacking <= MaxLacking ? Scores.FindDefeat(task) : null;

    /// <summary>Says by how much the served model is ahead; null if too few outcomes were scored.</summary>
    public string? Describe(RetrainedTask task) =>
        Scores.FindLead(task) is { } lead
            ? Invariant(
                $"The served {RuleComparison.NameOf(task)} is {100 * Math.Abs(lead):0.0}% {(lead < 0 ? "above" : "below")} that of the rule."
            )
            : null;
}
