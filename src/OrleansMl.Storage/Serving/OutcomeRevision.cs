using OrleansMl.Core.Monitoring.Quality;

namespace OrleansMl.Storage.Serving;

/// <summary>A locked row of the stored predictions, and what a further outcome does to it.</summary>
/// <param name="Row">Null if an outcome awaits its prediction.</param>
/// <param name="Joined">The column <c>joined</c>.</param>
/// <param name="IsDefault">Whether nobody reported its outcome, so that any report replaces it.</param>
internal sealed record OutcomeRevision(JoinedRow? Row, long Joined, bool IsDefault)
{
    public const long Unobservable = 2;

    /// <summary>Returns the outcome's status, and the row after it. A repeated outcome changes nothing.</summary>
    public (JoinStatus Status, JoinedRow? After) Apply(
        GroundTruthOutcome outcome,
        JoinContext context
    )
    {
        if (Row is null)
            return (outcome.IsCorrection ? JoinStatus.Corrected : JoinStatus.Repeated, null);

        var isFirst = Joined == 0 || IsDefault;
        var evaluator = context.Evaluators[outcome.Version];
        var counted = new JoinedRow(Row.Prediction, outcome, context.Window);
        var after = (outcome.IsUnobservable, Joined) switch
        {
            (true, Unobservable) => null,
            (true, _) => Row.WithoutOutcome(),
            (_, Unobservable) => counted.Score(evaluator) is null ? null : counted,
            _ => Row.Correct(outcome, evaluator) ?? (IsDefault ? Row : null),
        };
        if (after is null || !(isFirst || outcome.IsCorrection))
            return (JoinStatus.Repeated, null);
        return (isFirst ? JoinStatus.Joined : JoinStatus.Corrected, after);
    }
}
