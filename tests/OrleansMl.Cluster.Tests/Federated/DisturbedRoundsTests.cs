using System.Globalization;
using OrleansMl.Cluster.Tests.Operations;

namespace OrleansMl.Cluster.Tests.Federated;

/// <summary>Federated rounds under kill -9 and without their database. <c>scripts/soak federated</c> runs them with more kills.</summary>
[Trait("category", "cluster")]
public sealed class DisturbedRoundsTests(
    ClusterFixture cluster,
    UndisturbedRounds undisturbed,
    ITestOutputHelper output
) : IClassFixture<UndisturbedRounds>
{
    private static readonly string[] Silos = ["silo-1", "silo-2", "silo-3"];

    // Takes minutes; run by scripts/soak federated.
    [Fact(Explicit = true)]
    public async Task Rounds_whose_silos_are_killed_in_turn_end_in_the_weights_of_one_undisturbed_silo()
    {
        var seed = Number("OML_TEST_SEED", 20_260_101);
        var kills = new SiloKills(
            cluster.Script,
            Silos,
            Number("OML_FEDERATED_KILLS", Silos.Length),
            seed
        );
        output.WriteLine($"OML_TEST_SEED={seed}");
        var expected = await undisturbed.GetAsync(kills.Rounds);

        await using var run = await FederatedRun.BeginAsync(
            cluster,
            "killed-rounds",
            kills.Rounds,
            Silos,
            kills
        );
        await kills.RunAsync(run, output);
        var weights = await run.EndAsync();

        Report(run);
        Assert.Equal(expected, weights);
    }

    // Takes minutes; run by scripts/soak federated.
    [Fact(Explicit = true)]
    public async Task A_database_outage_during_a_round_loses_no_acknowledged_update()
    {
        const int Rounds = SiloKills.Stretch * 3;
        var expected = await undisturbed.GetAsync(Rounds);
        var processes = Silos.Select(cluster.Script.ProcessId).ToList();
        var absence = new LostDatabase(cluster.Script, Rounds / 2);

        await using var run = await FederatedRun.BeginAsync(
            cluster,
            "rounds-without-database",
            Rounds,
            Silos,
            absence,
            LostDatabase.DeadlineSeconds
        );
        var acknowledged = await absence.RunAsync(run);
        var weights = await run.EndAsync();

        Report(run);
        // No update was acknowledged while the ledger was unavailable.
        Assert.Equal(LostDatabase.Before, acknowledged);
        Assert.Equal(expected, weights);
        // The silos recovered without a restart.
        Assert.Equal(processes, Silos.Select(cluster.Script.ProcessId));
    }

    private void Report(FederatedRun run)
    {
        output.WriteLine($"{run.Troubles.Count} calls of devices failed after the client's tries");
        foreach (var trouble in run.Troubles.Take(20))
            output.WriteLine(trouble);
    }

    private static int Number(string variable, int otherwise) =>
        Environment.GetEnvironmentVariable(variable) is { Length: > 0 } text
            ? int.Parse(text, CultureInfo.InvariantCulture)
            : otherwise;
}
