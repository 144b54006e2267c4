using OrleansMl.Client;
using OrleansMl.Contracts.Training;
using OrleansMl.Silo.Tests.Operations;

namespace OrleansMl.Silo.Tests.Training;

/// <summary>A silo's process and the real worker beside it.</summary>
public sealed class MemoryLimitTests : IDisposable
{
    private const string Config = """
        name: bits
        model: bits
        dataset: bits@1
        input_features:
          - { name: x, type: number }
          - { name: y, type: number }
        output_features:
          - { name: side, type: category }
        combiner: { type: concat, hidden: [8] }
        trainer: { optimizer: { type: adam }, epochs: 200, batch_size: 4, seed: 7 }
        compute: { max_attempts: 2 }
        """;

    private readonly string _directory = Directory.CreateTempSubdirectory("oml-test-").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    public async Task A_worker_past_its_limit_is_tried_again_and_its_silo_lives()
    {
        var token = TestContext.Current.CancellationToken;
        var run = new TrainingRunId("too-large");
        // Less than a worker has at its start.
        string[] tight = ["--Workers:MemoryLimitBytes", "67108864", "--Workers:PingSeconds", "0.1"];
        using (var silo = await SiloProcess.StartAsync(_directory, tight))
        {
            using var client = new OrleansMlClient(silo.Url.ToString());
            var csv = Path.Combine(_directory, "bits.csv");
            var rows = Enumerable
                .Range(0, 200)
                .Select(i => $"{i % 7},{i % 5},{(i % 2 == 0 ? "even" : "odd")}");
            await File.WriteAllLinesAsync(csv, ["x,y,side", .. rows], token);
            await client.Datasets.ImportAsync("bits", [csv], cancellationToken: token);
            await client.Runs.SubmitAsync(Config, run, token);

            var failed = await EndAsync(client, run);

            Assert.Equal(TrainingRunPhase.Failed, failed.Phase);
            Assert.Equal(
                [AttemptOutcome.OutOfMemory, AttemptOutcome.OutOfMemory],
                failed.Attempts.Select(attempt => attempt.Outcome)
            );
            Assert.Contains("Workers:MemoryLimitBytes", failed.Error);
            await client.WaitUntilReadyAsync(token);
            Assert.Equal(0, await silo.StopAsync());
        }

        // As the error suggests, the same run resumes with more memory.
        using var wide = await SiloProcess.StartAsync(_directory);
        using var again = new OrleansMlClient(wide.Url.ToString());
        await again.Runs.ResumeAsync(run, cancellationToken: token);
        var ended = await EndAsync(again, run);
        Assert.True(ended.Phase == TrainingRunPhase.Succeeded, ended.Error);
    }

    private static async Task<TrainingRunSnapshot> EndAsync(
        OrleansMlClient client,
        TrainingRunId run
    )
    {
        await foreach (
            var update in client.Runs.WatchAsync(run, TestContext.Current.CancellationToken)
        )
            if (update.Run.EndedAt is not null)
                return update.Run;
        throw new InvalidOperationException($"Run '{run}' was no longer told of before its end.");
    }
}
