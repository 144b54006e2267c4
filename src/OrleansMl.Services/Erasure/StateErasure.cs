using Orleans.Core.Internal;
using OrleansMl.Core.Erasure;

namespace OrleansMl.Services.Erasure;

/// <summary>Searches the state of every grain, and redacts the notes of resources that must outlive the erasure.</summary>
internal sealed class StateErasure(IDatabaseSearch database, IGrainFactory grains)
{
    // These grains reload their state after a write conflict, and do no work that a deactivation would lose.
    private static readonly string[] Redactable =
    [
        "dataset",
        "model",
        "model-watch",
        "model-traffic",
        "flow",
        "batch-schedule",
    ];

    public async Task RunAsync(
        ErasureAttempt attempt,
        Mentions mentions,
        CancellationToken cancellationToken
    )
    {
        List<(StoredState State, string Redacted)> changes = [];
        await database.ReadStatesAsync(Search, cancellationToken);

        foreach (var (state, redacted) in changes)
            await attempt.EraseAsync(
                new(state.Type, state.Key, "mentions in its notes"),
                () => ReplaceAsync(state, redacted, cancellationToken)
            );

        void Search(StoredState state)
        {
            // The steps for datasets and features search these two.
            if (
                state.Type is "dataset-version" or "feature-snapshot"
                || !attempt.Includes(state.Key)
            )
                return;
            if (StoredTask.Parse(state, attempt) is { } task)
                mentions.Tasks.Add(task);

            var redacted = Redactable.Contains(state.Type)
                ? JsonEraser.Redact(attempt.Values, state.Json, JsonEraser.ProseFields)
                : state.Json;
            if (redacted != state.Json)
                changes.Add((state, redacted));
            if (attempt.Values.OccursIn(redacted) || attempt.Values.OccursIn(state.Key))
                mentions.Add(state.Type, state.Key);
        }
    }

    private async Task ReplaceAsync(
        StoredState state,
        string json,
        CancellationToken cancellationToken
    )
    {
        await database.ReplaceStateAsync(state, json, cancellationToken);
        await grains
            .GetGrain(GrainId.Create(state.Type, state.Key))
            .AsReference<IGrainManagementExtension>()
            .DeactivateOnIdle(CancellationToken.None);
    }
}
