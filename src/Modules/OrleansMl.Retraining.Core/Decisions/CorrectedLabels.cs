using OrleansMl.Contracts.Serving.Retraining;
using OrleansMl.Core.Outcomes;
using OrleansMl.Core.Outcomes.Races;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Retraining.Core.Screens;

namespace OrleansMl.Retraining.Core.Decisions;

/// <summary>
/// Decides when corrected labels call for a training from scratch, because an update keeps what its start version has learned. A correction
/// counts as the number of ordinary rows whose loss equals its own, and corrections add up over the cycles.
/// </summary>
public static class CorrectedLabels
{
    // Five times the usual error. In a rare category, nothing dilutes such a label, however large the dataset is.
    private const double GrossSize = 25;

    // A training of more rows takes minutes, so corrections cause at most one a day.
    private const int MaxRowsAtOnce = 100_000;
    private static readonly TimeSpan Interval = TimeSpan.FromDays(1);

    /// <summary>Returns the state with some labels that are about to change.</summary>
    /// <param name="changes">Each outcome as it is now, and the label that the dataset has.</param>
    public static RetrainingState Add(
        RetrainingState state,
        RetrainedTask task,
        IEnumerable<(OutcomeRow Outcome, string Stored)> changes
    )
    {
        var loss = new RaceLoss(task);
        var usual = OutcomeScreen.FindUsualLoss(state.Screen.Losses)
            ?? task.Live.FindTestScore(
                task.IsClassifier ? MetricNames.LogLoss : MetricNames.RootMeanSquaredError
            )?.Value
            ?? 0;
        var sizes = changes
            .Select(change => SizeOf(change.Outcome, new(change.Stored, null)))
            .Where(size => size > 0)
            .Select(size => size >= GrossSize ? RetrainingState.MostOutcomes : size);
        return state with { Corrections = state.Corrections + sizes.Sum() };

        double SizeOf(OutcomeRow outcome, GroundTruth stored)
        {
            var served = outcome.Prediction.Value;
            if (task.IsClassifier)
                return task.SpellLabel(outcome) == served.MatchClass(stored.Label!)
                    ? 0
                    : Math.Max(1, loss.Of(served, stored) / usual);

            // Without a row, the model would have predicted about what it served.
            var change = stored.AsNumber() - (outcome.Truth?.AsNumber() ?? served.Number);
            return Math.Pow((change ?? 0) / usual, 2);
        }
    }

    /// <summary>Returns the state in which the versions so far are no basis for updates, if the corrections have become large enough.</summary>
    public static RetrainingState Conclude(
        RetrainingState state,
        RetrainingPolicy policy,
        DateTimeOffset now
    ) =>
        state.Corrections >= Math.Min(state.CountNeeded(policy), state.CountNeeded(new()))
        && (state.Rows <= MaxRowsAtOnce || !(now - state.CorrectedAt < Interval))
            ? state with
            {
                CorrectedAt = now,
                Corrections = 0,
            }
            : state;
}
