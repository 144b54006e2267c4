using System.Text.Json.Nodes;
using OrleansMl.Core.Flows;
using OrleansMl.Core.Search;

namespace OrleansMl.Storage.Upgrades;

/// <summary>Applies <see cref="DocumentUpgrade"/> to the documents in each grain's state.</summary>
internal static class DocumentStateUpgrades
{
    public static void OfDataset(JsonObject dataset) =>
        Rewrite(dataset, "expectations", DocumentUpgrade.OfExpectations);

    public static void OfFeatureView(JsonObject view)
    {
        foreach (var version in ItemsOf(view["versions"]).Concat(ItemsOf(view["trashed"])))
        {
            Rewrite(version, "document", DocumentUpgrade.OfFeatureView);
            Rewrite(version, "document", InferredCorrectionsUpgrade.Apply);
        }
    }

    public static void OfModel(JsonObject model) =>
        Rewrite(model["pending"]?["version"]?["lineage"], "config", DocumentUpgrade.OfTraining);

    public static void OfModelVersion(JsonObject state) =>
        Rewrite(state["version"]?["lineage"], "config", DocumentUpgrade.OfTraining);

    public static void OfTrainingRun(JsonObject state)
    {
        foreach (var spec in WithTrashed(state).Select(run => run["spec"]))
        {
            Rewrite(spec, "submittedConfig", DocumentUpgrade.OfTraining);
            if (Rewrite(spec, "config", DocumentUpgrade.OfTraining) is { } original)
                spec!["originalConfig"] = original;
        }
    }

    public static void OfFederatedJob(JsonObject state)
    {
        foreach (var job in WithTrashed(state))
        foreach (var spec in new[] { job["spec"], job["nextSpec"] })
        {
            Rewrite(spec, "config", DocumentUpgrade.OfFederatedJob);
            Rewrite(spec?["model"], "config", DocumentUpgrade.OfTraining);
        }
    }

    public static void OfFlow(JsonObject state)
    {
        foreach (var flow in WithTrashed(state))
        {
            if (Rewrite(flow, "document", DocumentUpgrade.OfFlow) is not { } original)
                continue;

            flow["originalDocument"] = original;
            if (flow["seen"] is JsonObject seen)
                MoveSeenAlerts(seen);
        }
    }

    public static void OfTask(JsonObject state)
    {
        foreach (var task in WithTrashed(state))
        {
            var spec = task["spec"];
            switch ((string?)spec?["kind"])
            {
                // A run that succeeded is never parsed again, and keeps the text that it ran.
                case FlowRunDocument.Kind when !HasSucceeded(task):
                    RewriteJson(spec, "document", run => UpgradeFlowRun(run));
                    break;
                case BackfillDocument.Kind:
                    RewriteJson(spec, "document", backfill => UpgradeFlowRun(backfill["run"]));
                    break;
                case TrialDocument.Kind:
                    if (RewriteJson(spec, "document", UpgradeTrial))
                    {
                        task.Remove("checkpoint");
                        RewriteJson(task, "result", result => result.Remove("checkpoint"));
                    }
                    break;
                case "search":
                    if (
                        Rewrite(spec, "document", text => DocumentUpgrade.OfTask("search", text))
                        is not null
                    )
                    {
                        RewriteJson(task, "checkpoint", UpgradeSearch);
                        RewriteJson(task, "result", UpgradeSearch);
                    }
                    break;
                case ("validate" or "promote") and var kind:
                    Rewrite(spec, "document", text => DocumentUpgrade.OfTask(kind, text));
                    break;
            }
        }
    }

    // A trigger's key includes its kinds. Without its entry, an alert that already started a run would start another.
    private static void MoveSeenAlerts(JsonObject seen)
    {
        foreach (var (key, value) in seen.ToList())
        {
            if (
                key.Split('/') is not [_, var model]
                || new FlowTrigger { Alert = model }.Key != key
            )
                continue;

            seen.Remove(key);
            seen[new FlowTrigger { Alert = model, Kinds = EarlierFlows.AlertKinds }.Key] = value;
        }
    }

    private static bool HasSucceeded(JsonObject task) =>
        (string?)task["course"]?["phase"] == "succeeded";

    private static bool UpgradeFlowRun(JsonNode? run) =>
        Rewrite(run, "text", DocumentUpgrade.OfFlowKeys) is not null;

    private static bool UpgradeTrial(JsonObject trial)
    {
        if (Rewrite(trial, "config", DocumentUpgrade.OfTraining) is null)
            return false;

        // A checkpoint fits only the text that it was trained with, so the trial scores its folds again.
        trial.Remove("checkpoint");
        return true;
    }

    private static bool UpgradeSearch(JsonObject search)
    {
        Rewrite(search, "configuration", DocumentUpgrade.OfTraining);
        foreach (var trial in ItemsOf(search["trials"]))
        {
            trial.Remove("checkpoint");
            if (trial["values"] is JsonObject values)
                trial["values"] = new JsonObject(
                    values.Select(each =>
                        KeyValuePair.Create<string, JsonNode?>(
                            EarlierKeys.OfTrialPath(each.Key),
                            DocumentUpgrade.OfTrialValue(each.Key, (string)each.Value!)
                        )
                    )
                );
        }

        return true;
    }

    /// <summary>Returns the member's earlier text if the upgrade changed it, otherwise null.</summary>
    private static string? Rewrite(JsonNode? owner, string member, Func<string, string> upgrade)
    {
        if (
            (string?)owner?[member] is not { } text
            || upgrade(text) is var upgraded && upgraded == text
        )
            return null;

        owner![member] = upgraded;
        return text;
    }

    private static bool RewriteJson(
        JsonNode? owner,
        string member,
        Func<JsonObject, bool> change
    ) =>
        Rewrite(owner, member, text =>
            JsonNode.Parse(text) is JsonObject json && change(json) ? json.ToJsonString() : text
        )
            is not null;

    private static IEnumerable<JsonObject> WithTrashed(JsonObject state) =>
        state["trashed"] is JsonObject trashed ? [state, trashed] : [state];

    private static IEnumerable<JsonObject> ItemsOf(JsonNode? list) =>
        (list as JsonArray)?.OfType<JsonObject>() ?? [];
}
