using System.Text.Json;
using System.Text.Json.Nodes;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Privacy;

namespace OrleansMl.Federated.Upgrades;

/// <summary>
/// Restates the ε of federated jobs that releases up to 0.8.0 credited with privacy amplification by sampling. It did not hold for
/// readers who could learn who was sampled.
/// </summary>
internal static class AmplifiedEpsilonUpgrade
{
    public static void Apply(JsonObject job)
    {
        RestateAll(job);

        // The job counts its affordable rounds again, and ends if it has none left.
        if (job["spec"]?["cohort"]?["rate"] is { } rate && (double)rate is > 0 and < 1)
            job.Remove("budgetRounds");
        if (job["trashed"] is JsonObject trashed)
            Apply(trashed);
    }

    public static RoundRecord Restate(RoundRecord round) =>
        round.Result is { Privacy: { } spent } result && IsAmplified(spent)
            ? round with
            {
                Result = result with { Privacy = Restate(spent) },
            }
            : round;

    // The state has the job's total, and a copy in each result that it keeps.
    private static void RestateAll(JsonObject parent)
    {
        if (
            parent["privacy"] is JsonObject stored
            && stored["charges"] is JsonArray
            && stored.Deserialize<PrivacySpent>(ContractsJson.Options) is { } spent
            && IsAmplified(spent)
        )
            parent["privacy"] = JsonSerializer.SerializeToNode(
                Restate(spent),
                ContractsJson.Options
            );

        foreach (var child in parent.Select(member => member.Value).OfType<JsonObject>())
            RestateAll(child);
    }

    private static bool IsAmplified(PrivacySpent spent) =>
        spent.Charges.Any(charge => charge.Rate < 1);

    // A round's record does not name its accountant. This one's bound holds for every job, and is fast enough for a read.
    private static PrivacySpent Restate(PrivacySpent spent) =>
        spent with
        {
            Epsilon = PrivacyAccountants.GetEpsilon(
                PrivacyAccountants.Rdp,
                spent.Charges,
                spent.Delta
            ),
            Charges =
            [
                .. spent.Charges.Select(charge =>
                    charge with
                    {
                        Rate = 1,
                        UnamplifiedProbability = 0,
                    }
                ),
            ],
        };
}
