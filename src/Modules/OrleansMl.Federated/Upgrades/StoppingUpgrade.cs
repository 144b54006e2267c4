using System.Text.Json.Nodes;
using OrleansMl.Contracts.Federated;

namespace OrleansMl.Federated.Upgrades;

/// <summary>Up to release 0.8.0, any limit of failed rounds other than the default also made rounds with too few devices count.</summary>
internal static class StoppingUpgrade
{
    public static void Apply(JsonObject job)
    {
        foreach (var spec in new[] { job["spec"], job["nextSpec"] })
            if (
                spec?["stop"] is JsonObject stop
                && (int?)stop["failedRounds"] is not (null or StoppingSpec.DefaultFailedRounds)
            )
                stop["failWithoutDevices"] = true;

        if (job["trashed"] is JsonObject trashed)
            Apply(trashed);
    }
}
