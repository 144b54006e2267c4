using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Cluster.Tests.Operations;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Training;

namespace OrleansMl.Cluster.Tests.Training;

/// <summary>Suspends a silo and its worker until the run's lease expires, then resumes them.</summary>
internal sealed class FrozenSilo(ClusterFixture cluster, ITestOutputHelper output)
{
    /// <summary>Freezes the run's silo until another takes over. The old silo's late reports are rejected.</summary>
    /// <param name="after">Its last attempt that was lost before.</param>
    /// <returns>The attempt that was lost.</returns>
    public async Task<int> FreezeAsync(TrainingRunId run, int after)
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        var before = await cluster.AtWorkAsync(run, after);
        var silo = ClusterFixture.SiloOf(before);
        var process = cluster.Script.ProcessId(silo);
        var worker = Processes.WorkerOf(process);
        output.WriteLine(
            $"stop {silo} ({process}) and its worker ({worker}) at {before.Progress?.Step}"
        );
        await Processes.SignalAsync("STOP", process, worker);

        TrainingRunSnapshot taken;
        try
        {
            taken = await cluster.WatchAsync(run, snapshot =>
                snapshot.Phase == TrainingRunPhase.Running && snapshot.Attempt > before.Attempt
            );
            // Past the lease it may still come back as a member; only a silo that the others declared dead has to end.
            await cluster.DeclaredDeadAsync(silo);
        }
        finally
        {
            await Processes.SignalAsync("CONT", worker, process);
        }
        Assert.NotEqual(silo, ClusterFixture.SiloOf(taken));

        // The zombie and its worker must each exit on their own.
        await Processes.EndedAsync(worker, cancellationToken);
        await Processes.EndedAsync(process, cancellationToken);
        await AssertWritesRejectedAsync(run, before.Attempt);
        await cluster.Script.RunAsync("scale", "3");
        return before.Attempt;
    }

    /// <summary>Sends a stale attempt's metric, checkpoint and model.</summary>
    public async Task AssertWritesRejectedAsync(TrainingRunId run, int attempt)
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        using var host = await cluster.ConnectAsync();
        var grain = host
            .Services.GetRequiredService<IGrainFactory>()
            .GetGrain<ITrainingRunGrain>(run.Value);
        var versions = await VersionsAsync(cancellationToken);
        var before = (await grain.GetAsync(cancellationToken))!;
        var progress = new TrainingProgress
        {
            Step = 1,
            TotalSteps = 1,
            Epoch = 1,
            Epochs = 1,
        };
        var poisoned = before.Checkpoints[^1] with { Step = 999_999 };

        var answers = new[]
        {
            await grain.ReportAsync(
                new AttemptReport
                {
                    Attempt = attempt,
                    Progress = progress,
                    Points =
                    [
                        new MetricPoint
                        {
                            Step = poisoned.Step,
                            Epoch = 1,
                            Series = "step",
                            ElapsedSeconds = 0,
                            Values = new Dictionary<string, double> { ["loss"] = 1 },
                        },
                    ],
                },
                cancellationToken
            ),
            await grain.ReportCheckpointAsync(attempt, poisoned, cancellationToken),
            await grain.CompleteAsync(
                new AttemptResult
                {
                    Attempt = attempt,
                    Onnx = poisoned.Artifact,
                    Weights = poisoned.Artifact,
                    Signature = new ModelSignature { Inputs = [], Outputs = [] },
                    Evaluations = [],
                    Progress = progress,
                },
                cancellationToken
            ),
        };
        await grain.EndAttemptAsync(
            new AttemptEnd { Attempt = attempt, Outcome = AttemptOutcome.InvalidInput },
            cancellationToken
        );

        Assert.All(answers, answer => Assert.Equal(AttemptDirective.Stale, answer));
        var after = (await grain.GetAsync(cancellationToken))!;
        Assert.Equal(before.Attempt, after.Attempt);
        Assert.NotEqual(TrainingRunPhase.Failed, after.Phase);
        Assert.DoesNotContain(after.Checkpoints, checkpoint => checkpoint.Step == poisoned.Step);
        var points = await cluster.Client.Runs.MetricsAsync(run, "step", 10_000, cancellationToken);
        Assert.NotEmpty(points);
        Assert.DoesNotContain(points, point => point.Step == poisoned.Step);
        // The run's own attempt may have registered its version meanwhile, never a second one.
        var registered = await VersionsAsync(cancellationToken);
        var last = (await grain.GetAsync(cancellationToken))!;
        Assert.InRange(
            registered,
            versions,
            versions + (last.EndedAt is null || before.EndedAt is not null ? 0 : 1)
        );
        await host.StopAsync(cancellationToken);
    }

    private async Task<int> VersionsAsync(CancellationToken cancellationToken) =>
        (
            await cluster.Client.Models.GetAsync(ClusterFixture.Model, cancellationToken)
        ).LatestVersion;
}
