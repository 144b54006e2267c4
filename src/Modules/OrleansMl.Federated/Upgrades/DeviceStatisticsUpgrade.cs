using System.Text.Json;
using System.Text.Json.Nodes;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Federated.Core.Measurements;

namespace OrleansMl.Federated.Upgrades;

/// <summary>Adds the histograms that a federated job's statistics lacked up to release 0.8.0.</summary>
internal static class DeviceStatisticsUpgrade
{
    public static void Apply(JsonObject job)
    {
        Restate(job, "counted");
        Restate(job, "result");
        if (job["lastRound"] is JsonObject round)
            Restate(round, "result");
        if (job["trashed"] is JsonObject trashed)
            Apply(trashed);
    }

    public static RoundRecord Restate(RoundRecord round) =>
        round.Result is { } result ? round with { Result = Restate(result) } : round;

    private static void Restate(JsonObject parent, string key)
    {
        if (parent[key]?["statistics"] is not null)
            parent[key] = JsonSerializer.SerializeToNode(
                Restate(parent[key].Deserialize<CombinedRound>(ContractsJson.Options)!),
                ContractsJson.Options
            );
    }

    private static CombinedRound Restate(CombinedRound result) =>
        result.Statistics is { MinDevices: 0 } statistics
            ? result with
            {
                Statistics = MeasuredStatistics.Restate(statistics),
            }
            : result;
}
