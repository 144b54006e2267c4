using System.Diagnostics;
using System.Globalization;
using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Work;
using OrleansMl.Hosting.Training;
using OrleansMl.Services.Work;

namespace OrleansMl.Silo.Tests.Work;

/// <summary>Cancels every type of task on a real silo. It runs alone, because it checks that the process becomes idle.</summary>
[CollectionDefinition(nameof(CancellationTests), DisableParallelization = true)]
[Collection(nameof(CancellationTests))]
public sealed class CancellationTests
{
    private const int Seed = 49;
    private const double MaxIdleCores = 0.1;

    private static readonly int Cancellations = int.Parse(
        Environment.GetEnvironmentVariable("OML_TEST_CANCELLATIONS") ?? "3",
        CultureInfo.InvariantCulture
    );
    private static readonly string[]? OnlyTypes = Environment
        .GetEnvironmentVariable("OML_TEST_TASK_TYPES")
        ?.Split(',');
    private static readonly TimeSpan MinDuration = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan MaxWait = TimeSpan.FromMinutes(2);
    private static readonly TimeProvider Time = TimeProvider.System;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Cancelling_any_type_of_task_at_a_random_moment_leaves_the_silo_idle()
    {
        await using var tasks = await SampleTasks.StartAsync();

        // Only a second silo computes shards for another, so ShardJobsTests cancels that type.
        Assert.Equal(
            ["shards"],
            tasks
                .Services.GetServices<WorkKind>()
                .Select(kind => kind.Name)
                .Except(tasks.Types.Select(type => type.Name))
        );

        var random = new Random(Seed);
        foreach (var (type, submit) in tasks.Types)
        {
            // A complete run shows how long the type takes, and leaves what later types need.
            var startedAt = Time.GetTimestamp();
            await tasks.RequireResultAsync(type, await submit());
            var duration = Time.GetElapsedTime(startedAt);
            await WaitForTasksAsync(tasks, type);

            List<string> outcomes = [];
            while (outcomes.Count < Cancellations && OnlyTypes?.Contains(type) is not false)
            {
                // Most transitions happen soon after the submission, so each order of magnitude is equally likely.
                var delay = TimeSpan.FromMilliseconds(
                    Math.Pow(duration.TotalMilliseconds, random.NextDouble()) - 1
                );
                outcomes.Add(await CancelAsync(tasks, type, await submit(), delay));

                // The first run included compilation and the start of workers, so later ones may be much shorter.
                if (outcomes[^1] is "Succeeded" && duration > MinDuration)
                    duration *= 0.8;
            }

            TestContext.Current.TestOutputHelper!.WriteLine(
                $"{type} ({duration.TotalSeconds:0.00} s): {string.Join(", ", outcomes.CountBy(outcome => outcome))}"
            );
        }

        Assert.Empty(tasks.Log.Take());
        await UntilAsync(DescribeCpuUseAsync, "after all tasks");
    }

    private static async Task<string> CancelAsync(
        SampleTasks tasks,
        string type,
        string path,
        TimeSpan delay
    )
    {
        var when = $"after {type} {path} was cancelled at {delay.TotalMilliseconds:0} ms";
        await Task.Delay(delay, Time, Token);
        await tasks.SendAsync($"POST {path}/cancel");

        var ended = await tasks.WaitAsync(path).WaitAsync(MaxWait, Time, Token);
        var phase = SampleTasks.PhaseOf(ended);
        Assert.True(phase is "Cancelled" or "Succeeded" || type is "notebook", $"{when}: {ended}");

        // The pool may end a cancelled task while its attempt is still stopping. The attempt cancels the children before it returns.
        var id = path.Split('/')[1];
        await UntilAsync(
            () =>
                Task.FromResult(
                    ListBusySlots(tasks)
                        .Any(slot =>
                            $"{slot.Run}" == id
                            || $"{slot.Work}".EndsWith(id, StringComparison.Ordinal)
                        )
                        ? "The attempt is still running"
                        : null
                ),
            when
        );

        // A backfill cancels its runs, which then cancel their steps.
        foreach (var run in type is "backfill" ? await ListUnfinishedAsync(tasks) : [])
        {
            var task = await tasks.SendAsync($"GET {run}");
            if ($"{task.GetProperty("spec").GetProperty("kind")}" is "flow" && IsStopping(task))
                await tasks.WaitAsync(run).WaitAsync(MaxWait, Time, Token);
        }

        // A simulation that succeeded lets its running slots end by themselves, which the final wait checks.
        var slotsMayRun = type is "simulate" or "simulate-slot" && phase is "Succeeded";

        // These tasks are short, so an orphan would soon end by itself. It must already have been told to stop.
        foreach (var other in slotsMayRun ? [] : await ListUnfinishedAsync(tasks))
        {
            var task = await tasks.SendAsync($"GET {other}");
            Assert.True(
                SampleTasks.HasEnded(task)
                    || IsStopping(task)
                    || other.StartsWith("work/features", StringComparison.Ordinal),
                $"{other} was left running {when}: {task}\nThe parent: {ended}"
            );
        }

        await WaitForTasksAsync(tasks, when);
        return ended.TryGetProperty("startedAt", out _) ? phase : $"{phase} while queued";
    }

    private static IEnumerable<SlotReport> ListBusySlots(SampleTasks tasks)
    {
        var work = tasks.Services.GetRequiredService<IWorkSlots>();
        var compute = tasks.Services.GetRequiredService<WorkerSupervisor>().Slots.Select(work.Fill);
        return work
            .Slots.Concat(compute)
            .Where(slot => slot.Work is not null || slot.Run is not null);
    }

    private static bool IsStopping(JsonElement task) =>
        task.TryGetProperty("cancelRequested", out var requested) && requested.GetBoolean();

    private static Task WaitForTasksAsync(SampleTasks tasks, string when) =>
        UntilAsync(
            async () =>
            {
                string[] busy =
                [
                    .. await ListUnfinishedAsync(tasks),
                    .. ListBusySlots(tasks).Select(slot => $"{slot}"),
                ];
                return busy.Length > 0 ? $"Still running: {string.Join(", ", busy)}" : null;
            },
            when
        );

    private static async Task<List<string>> ListUnfinishedAsync(SampleTasks tasks)
    {
        (string Kind, string Route)[] lists =
        [
            (CatalogKinds.Work, "work"),
            (CatalogKinds.TrainingRun, "runs"),
            (CatalogKinds.InferenceJob, "jobs"),
        ];
        List<string> paths = [];
        foreach (var (kind, route) in lists)
        {
            var rows = await tasks
                .Services.GetRequiredService<ICatalog>()
                .ListAsync(new CatalogQuery(kind, ["Queued", "Running", "Registering"]), Token);
            paths.AddRange(rows.Select(row => $"{route}/{row.Key}"));
        }
        return paths;
    }

    private static async Task<string?> DescribeCpuUseAsync()
    {
        var (startedAt, before) = (Stopwatch.GetTimestamp(), Environment.CpuUsage.TotalTime);
        await Task.Delay(TimeSpan.FromSeconds(1), Time, Token);
        var cores = (Environment.CpuUsage.TotalTime - before) / Stopwatch.GetElapsedTime(startedAt);
        return cores < MaxIdleCores ? null : $"The silo uses {cores:0.00} cores";
    }

    private static async Task UntilAsync(Func<Task<string?>> findProblem, string when)
    {
        var startedAt = Time.GetTimestamp();
        while (await findProblem() is { } problem)
        {
            Assert.True(Time.GetElapsedTime(startedAt) < MaxWait, $"{problem} ({when})");
            await Task.Delay(TimeSpan.FromMilliseconds(10), Time, Token);
        }
    }
}
