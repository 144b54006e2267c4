using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Federated.Upgrades;

namespace OrleansMl.Federated.Tests.Upgrades;

public sealed class AmplifiedEpsilonUpgradeTests
{
    private const string Amplified = """
        {"epsilon": 5.05, "delta": 1e-6, "charges": [{"noise": 1.5, "rate": 0.1, "rounds": 13, "unamplifiedProbability": 0.02}]}
        """;

    [Fact]
    public void A_stored_job_reports_the_epsilon_without_amplification_and_counts_its_budget_again()
    {
        var stored = $$"""
            "spec": {"cohort": {"rate": 0.1} }, "budgetRounds": 40,
            "privacy": {{Amplified}}, "lastRound": {"result": {"privacy": {{Amplified}} } }
            """;

        var job = JobUpgrade.Apply(
            AmplifiedEpsilonUpgrade.Apply,
            $$"""{ {{stored}}, "trashed": { {{stored}} } }"""
        );

        foreach (var state in new[] { job, job["trashed"]! })
        {
            Assert.Equal(14.606, (double)state["privacy"]!["epsilon"]!, 0.001);
            Assert.Equal(
                state["privacy"]!.ToJsonString(),
                state["lastRound"]!["result"]!["privacy"]!.ToJsonString()
            );
            Assert.Null(state["budgetRounds"]);
        }
    }

    [Fact]
    public void A_stored_round_reports_the_epsilon_without_amplification()
    {
        var round = new RoundRecord
        {
            Round = 13,
            Phase = RoundPhase.Done,
            OpenedAt = default,
            EndedAt = default,
            Result = new CombinedRound
            {
                Updates = 20,
                Base = default,
                Privacy = JsonSerializer.Deserialize<PrivacySpent>(
                    Amplified,
                    ContractsJson.Options
                ),
            },
        };

        var restated = AmplifiedEpsilonUpgrade.Restate(round);

        Assert.Equal(14.606, restated.Result!.Privacy!.Epsilon, 0.001);
    }
}
