using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving.Watching;
using OrleansMl.Core.Monitoring;
using OrleansMl.Core.Outcomes;
using OrleansMl.Retraining.Core.Screens;
using static System.FormattableString;

namespace OrleansMl.Retraining.Core;

/// <summary>Raises an alert if updates keep failing or being rejected while the champion gets worse.</summary>
public static class StalledUpdates
{
    private const int MinAttempts = 3;
    private const int RecentBlocks = 3;
    private const double HighLoss = 1.25;

    /// <summary>Returns the state with the progress of the current champion, and with the alert that it calls for.</summary>
    public static RetrainingState Review(
        RetrainingState state,
        ModelSnapshot model,
        ModelVersionId champion,
        DateTimeOffset now
    )
    {
        var losses = state.Screen.Losses;
        var progress =
            state.Progress.Champion == champion.Version
                ? state.Progress
                : new() { Champion = champion.Version };
        progress = progress with { Loss = progress.Loss ?? OutcomeScreen.FindUsualLoss(losses) };

        var recent = OutcomeScreen.FindUsualLoss(losses.TakeLast(RecentBlocks));
        if (progress.Attempts < MinAttempts || !(recent > HighLoss * progress.Loss))
            return state with { Progress = progress, StalledAlert = null };

        var effect = (recent / progress.Loss) - 1;
        var awaitsApproval = model.StageOf(model.LatestVersion) is VersionStage.Candidate;
        var alert = (
            state.StalledAlert
            ?? DiagnosedAlerts.Create(champion, AlertKinds.Retraining, "stalled", now, now)
        ) with
        {
            Cause = "stalled",
            Severity = DiagnosedAlerts.SeverityOf(effect),
            Value = recent!.Value,
            Bound = progress.Loss!.Value,
            Effect = effect,
            IsEffectMeasured = true,
            Until = now,
            Message =
                Invariant(
                    $"The last {progress.Attempts} updates have not replaced version {champion.Version}, whose loss has risen from {progress.Loss:G3} to {recent:G3}. "
                )
                + (
                    awaitsApproval
                        ? Invariant($"Version {model.LatestVersion} awaits approval.")
                        : $"'oml model retrain {model.Name} --status' says why. The model may need other inputs or settings."
                ),
        };
        return state with { Progress = progress, StalledAlert = alert };
    }
}
