using System.Text.Json.Nodes;
using Orleans.Core.Internal;
using OrleansMl.Core.Erasure;
using OrleansMl.Services.Erasure.Steps;
using OrleansMl.Services.Operations;
using OrleansMl.Services.Work;

namespace OrleansMl.Services.Erasure;

/// <summary>Searches the state of every grain, and redacts the notes of resources that must outlive the erasure.</summary>
internal sealed class StateErasure(IDatabaseSearch database, IGrainFactory grains, WorkKinds kinds)
    : IErasureStep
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

    public ErasurePhase Phase => ErasurePhase.States;

    public async Task RunAsync(ErasurePass pass, CancellationToken cancellationToken)
    {
        var attempt = pass.Attempt;
        var mentions = pass.Mentions;
        List<(StoredState State, string Redacted)> changes = [];
        await database.ReadStatesAsync(Search, cancellationToken);

        foreach (var (state, redacted) in changes)
            await attempt.EraseAsync(new(state.Type, state.Key, "mentions in its notes"), () =>
                ReplaceAsync(state, redacted, cancellationToken)
            );

        void Search(StoredState state)
        {
            // The steps for datasets and features search these two.
            if (
                state.Type is "dataset-version" or "feature-snapshot"
                || !attempt.Includes(state.Key)
            )
                return;
            if (StoredTask.Parse(state, attempt, kinds) is { } task)
                mentions.Tasks.Add(task);

            var values = attempt.ValuesInQuotes(state.Key);
            var redacted = Redactable.Contains(state.Type)
                ? JsonEraser.Redact(values, state.Json, JsonEraser.ProseFields)
                : state.Json;
            if (redacted != state.Json)
                changes.Add((state, redacted));

            var rest = state.Type is "dataset"
                ? ReportPrivacyPolicy(attempt, state.Key, WithoutPendingDelta(redacted))
                : redacted;
            if (values.OccursIn(rest) || values.OccursIn(state.Key))
                mentions.Add(state.Type, state.Key);
            else if (
                values.Everywhere != values
                && (values.Everywhere.OccursIn(rest) || values.Everywhere.OccursIn(state.Key))
            )
                mentions.AddOther(state.Type, state.Key);
        }
    }

    // Compressed bytes could spell a short value by chance. The step for datasets searches what they encode.
    private static string WithoutPendingDelta(string json)
    {
        var root = JsonNode.Parse(json);
        if (root?["pending"]?["packed"] is not JsonObject packed)
            return json;

        packed.Remove("delta");
        return root.ToJsonString();
    }

    /// <summary>
    /// Reports a privacy policy that declares a value, and returns the rest of the dataset's state. A purge would keep the policy.
    /// </summary>
    private static string ReportPrivacyPolicy(ErasureAttempt attempt, string dataset, string json)
    {
        var root = JsonNode.Parse(json);
        if (
            root?["privacy"]?["policy"] is not JsonObject policy
            || !attempt.ValuesInQuotes(dataset).OccursIn(policy.ToJsonString())
        )
            return json;

        attempt.Report(
            new(
                "dataset",
                dataset,
                $"its privacy policy declares a value; replace the policy with: oml dataset privacy {dataset} --set FILE"
            )
        );
        policy.Clear();
        return root.ToJsonString();
    }

    private async Task ReplaceAsync(
        StoredState state,
        string json,
        CancellationToken cancellationToken
    )
    {
        await database.ReplaceStateAsync(state, json, cancellationToken);
        await grains
            .GetGrain(grains.CreateGrainId(state.Type, state.Key))
            .AsReference<IGrainManagementExtension>()
            .DeactivateOnIdle(CancellationToken.None);
    }
}
