using System.Globalization;
using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Code;
using OrleansMl.Contracts.Work;

namespace OrleansMl.Core.Code.Search;

/// <summary>Ranks and describes the trials of a search over code.</summary>
public static class CodeLeaderboard
{
    /// <summary>Returns a search's results so far; null for another kind of task, or before the first trial.</summary>
    public static CodeSearchState? Read(WorkSnapshot work)
    {
        ArgumentNullException.ThrowIfNull(work);
        return
            work.Spec.Kind == CodeSearchState.Kind && (work.Result ?? work.Checkpoint) is { } json
            ? JsonSerializer.Deserialize<CodeSearchState>(json, ContractsJson.Options)
            : null;
    }

    /// <summary>Returns the completed trials, best first, followed by the others.</summary>
    public static IEnumerable<CodeTrial> Rank(CodeSearchState state)
    {
        ArgumentNullException.ThrowIfNull(state);
        return state
            .Trials.OrderBy(trial => trial.Phase is not CodeTrialPhase.Completed)
            .ThenBy(trial =>
                (state.Maximize ? -trial.Score : trial.Score) ?? double.PositiveInfinity
            )
            .ThenBy(trial => trial.Number);
    }

    /// <summary>Counts the trials by state: <c>8 completed, 3 pruned</c>.</summary>
    public static string Count(CodeSearchState state)
    {
        ArgumentNullException.ThrowIfNull(state);
        return string.Join(
            ", ",
            state
                .Trials.CountBy(trial => trial.Phase)
                .OrderBy(count => count.Key)
                .Select(count => $"{count.Value} {count.Key.ToString().ToLowerInvariant()}")
        );
    }

    /// <summary>Formats a trial's score; empty if it has none.</summary>
    public static string Score(CodeTrial trial)
    {
        ArgumentNullException.ThrowIfNull(trial);
        return trial.Score?.ToString("G5", CultureInfo.InvariantCulture) ?? "";
    }

    /// <summary>Describes a trial's state: <c>pruned at step 3</c>.</summary>
    public static string Status(CodeTrial trial)
    {
        ArgumentNullException.ThrowIfNull(trial);
        return trial.Phase is CodeTrialPhase.Pruned
            ? $"pruned at step {trial.Step}"
            : trial.Phase.ToString().ToLowerInvariant();
    }
}
