using System.Diagnostics;
using OrleansMl.Client;
using OrleansMl.Contracts.Work;

namespace OrleansMl.Benchmarks.Overhead;

/// <summary>Runs the cheapest task that the public API offers: the validation of a table of two rows.</summary>
internal sealed class TrivialTasks(OrleansMlClient client)
{
    private const string Dataset = "two-rows";

    /// <summary>Imports the table. Call it once per cluster.</summary>
    public async Task PrepareAsync(string folder, CancellationToken cancellationToken)
    {
        var csv = Path.Combine(folder, $"{Dataset}.csv");
        await File.WriteAllTextAsync(csv, "x,y\n1,2\n3,4\n", cancellationToken);
        await client.Datasets.ImportAsync(Dataset, [csv], cancellationToken: cancellationToken);
    }

    /// <summary>Submits all tasks, then reads every result. Returns the time from the first submission to the last result.</summary>
    /// <param name="count">At most 1,000, the limit of the queue.</param>
    /// <param name="callers">The number of concurrent requests.</param>
    /// <exception cref="InvalidOperationException">A task failed, or reused an earlier result instead of running.</exception>
    public async Task<TimeSpan> RunAsync(
        int count,
        int callers,
        CancellationToken cancellationToken
    )
    {
        var ids = new string[count];
        var parallel = new ParallelOptions
        {
            MaxDegreeOfParallelism = callers,
            CancellationToken = cancellationToken,
        };

        var began = Stopwatch.GetTimestamp();
        await Parallel.ForAsync(0, count, parallel, async (i, token) =>
            ids[i] = await SubmitAsync(token)
        );
        await Parallel.ForEachAsync(ids, parallel, RequireResultAsync);
        return Stopwatch.GetElapsedTime(began);
    }

    private async Task<string> SubmitAsync(CancellationToken cancellationToken)
    {
        var task = await client.Work.SubmitAsync(
            "validate",
            $"dataset: {Dataset}",
            again: true,
            cancellationToken: cancellationToken
        );
        return task.Id;
    }

    private async ValueTask RequireResultAsync(string id, CancellationToken cancellationToken)
    {
        var task = await client.Work.WatchAsync(id, cancellationToken).LastAsync(cancellationToken);
        if (task is not { Phase: WorkPhase.Succeeded, Attempt: > 0, Result: not null })
            throw new InvalidOperationException(
                $"Expected task '{id}' to run and succeed, but it is {task.Phase} after {task.Attempt} attempts. {task.Error}"
            );
    }
}
