using System.Text.Json;
using System.Text.Json.Nodes;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Federated.Core.Measurements;
using OrleansMl.Federated.Core.Privacy;

namespace OrleansMl.Federated.Upgrades;

/// <summary>Completes what earlier releases left out of a federated job's rounds.</summary>
internal static class FederatedRoundUpgrade
{
    public static void Apply(JsonObject job)
    {
        ClearEpochsIfStepsAreSet(job["spec"]);
        ClearEpochsIfStepsAreSet(job["nextSpec"]);
        AddLastCharge(job);
        AddComparison(job);

        if (job["trashed"] is JsonObject trashed)
            Apply(trashed);
    }

    // Releases up to 0.4.0 omitted a null, which would be read as the default of one epoch.
    private static void ClearEpochsIfStepsAreSet(JsonNode? spec)
    {
        if (spec?["work"] is JsonObject work && work["steps"] is not null)
            work["epochs"] = null;
    }

    // The first releases derived the cost per device from the round's noise level instead of storing it.
    private static void AddLastCharge(JsonObject job)
    {
        if (
            job["lastCharge"] is null
            && job["lastRound"]?["result"]?["privacy"]?["charges"] is JsonArray and [.., { } last]
        )
            job["lastCharge"] = new JsonObject
            {
                ["rho"] = DeviceBudget.Rho((double)last["noise"]!),
                ["keepsReservations"] = false,
            };
    }

    // An evaluation that release 0.7.0 opened compares with the version that the alias had at submission. Its promotion must not replace
    // a later one.
    private static void AddComparison(JsonObject job)
    {
        if (
            job["comparison"] is not null
            || (bool?)job["isEvaluationDue"] is not true
            || job["round"]?["plan"]?["measure"] is null
        )
            return;

        var spec = job["spec"].Deserialize<FederatedSpec>(ContractsJson.Options)!;
        if (
            ComparedAlias.Of(spec) is null
            || spec.Evaluation!.CompareWith is not { } compared
            || compared.Name != spec.Model.RegisterAs
        )
            return;

        var comparison = JsonSerializer.SerializeToNode(
            new RoundComparison
            {
                Served = new() { Champion = compared.Version, Aliased = compared.Version },
            },
            ContractsJson.Options
        )!;
        job["comparison"] = comparison;
        if (job["result"] is JsonObject result)
            result["comparison"] ??= comparison.DeepClone();
    }
}
