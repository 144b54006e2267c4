using System.Globalization;
using OrleansMl.Cluster.Tests.Operations;
using OrleansMl.Contracts.Training;

namespace OrleansMl.Cluster.Tests.Training;

/// <summary>Kills busy silos in turn while clients keep sending requests.</summary>
internal static class KilledSilos
{
    /// <summary>Repeatedly kills the run's silo after some checkpoints, and checks that callers see no error.</summary>
    /// <returns>The last attempt that was lost.</returns>
    public static async Task<int> KillAsync(
        ClusterFixture cluster,
        TrainingRunId run,
        int after,
        int kills,
        ITestOutputHelper output
    )
    {
        var seed = int.Parse(
            Environment.GetEnvironmentVariable("OML_TEST_SEED") ?? "20260101",
            CultureInfo.InvariantCulture
        );
        output.WriteLine($"OML_TEST_SEED={seed}");
        var random = new Random(seed);
        await using var predictions = CallStream.Predict(
            cluster.Client,
            cluster.UndisturbedVersion
        );
        await using var statuses = CallStream.Status(cluster.Client);
        for (var kill = 1; kill <= kills; kill++)
        {
            var seen = await cluster.AtWorkAsync(run, after, random.Next(1, 4));
            var silo = ClusterFixture.SiloOf(seen);
            output.WriteLine(
                $"kill {kill}: {silo}, attempt {seen.Attempt}, from step {seen.Attempts[^1].FromStep}, checkpoint {seen.Checkpoints[^1].Step}"
            );
            after = seen.Attempt;
            var workers = Processes.WorkersOf(cluster.Script.ProcessId(silo)).ToList();
            Assert.NotEmpty(workers);

            await cluster.Script.RunAsync("kill", silo);
            foreach (var worker in workers)
                await Processes.EndedAsync(worker, TestContext.Current.CancellationToken);
            await cluster.Script.RunAsync("scale", "3");
        }
        Check("predictions", predictions, output);
        Check("statuses", statuses, output);
        return after;
    }

    private static void Check(string what, CallStream calls, ITestOutputHelper output)
    {
        output.WriteLine(
            $"{calls.Answers} {what} answered, the longest wait {calls.LongestGap.TotalSeconds:F1} s"
        );
        Assert.True(
            calls.Errors.Count == 0,
            $"{calls.Errors.Count} errors of {what}, the first: {calls.Errors.FirstOrDefault()}"
        );
        Assert.Single(calls.Distinct);
        Assert.True(calls.Answers > 100, $"{calls.Answers} {what}");
    }
}
