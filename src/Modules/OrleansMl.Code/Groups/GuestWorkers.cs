using System.Collections.Concurrent;
using OrleansMl.Code.Running;
using OrleansMl.Core.Code;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Work;
using OrleansMl.Services.Work;

namespace OrleansMl.Code.Groups;

/// <summary>Runs this silo's workers of attempts whose rank 0 is on another silo, for as long as that silo follows them.</summary>
internal sealed class GuestWorkers(
    CodeNodeFactory nodes,
    WorkRunner runner,
    CodeOptions options,
    TimeProvider time
)
{
    /// <summary>The longest time that a call waits for news.</summary>
    public static readonly TimeSpan PollPeriod = TimeSpan.FromSeconds(3);

    /// <summary>The silence after which each side considers the other silo lost.</summary>
    public static readonly TimeSpan MaxSilence = TimeSpan.FromSeconds(20);

    private readonly ConcurrentDictionary<(string Task, int Attempt), Guest> _guests = new();

    public void Start(CodeLaunch launch, string silo)
    {
        var guest = new Guest(new CodeLog(options.MaxLogBytes))
        {
            FollowedAt = time.GetTimestamp(),
        };
        if (_guests.TryAdd((launch.Task, launch.Attempt), guest))
            _ = Task.Run(() => HostAsync(launch, silo, guest));
    }

    public async Task<WorkerUpdate?> FollowAsync(
        string task,
        int attempt,
        int offset,
        CancellationToken cancellationToken
    )
    {
        if (!_guests.TryGetValue((task, attempt), out var guest))
            return null;

        guest.FollowedAt = time.GetTimestamp();
        await TimedWait.ForAnyAsync(
            [guest.Log.WaitAsync(offset), guest.End.Task],
            PollPeriod,
            time,
            cancellationToken
        );

        var end = guest.End.Task.IsCompleted ? await guest.End.Task : null;
        var (text, next) = guest.Log.Read(offset);
        return end is not null && next >= guest.Log.Length
            ? end with
            {
                Text = text,
                Offset = next,
            }
            : new WorkerUpdate(text, next);
    }

    public void Stop(string task, int attempt) =>
        _guests.GetValueOrDefault((task, attempt))?.StopRequest.TrySetResult();

    private async Task HostAsync(CodeLaunch launch, string silo, Guest guest)
    {
        var end = new WorkerUpdate("", 0);
        using var stop = new CancellationTokenSource();
        var following = StopWhenAbandonedAsync(guest, stop);
        try
        {
            await runner.RunPartAsync(
                new WorkKey(WorkKey.TaskType, launch.Task),
                launch.Attempt,
                [.. launch.GetRanks(silo).Select(rank => launch.Slots[rank])],
                async leaving => end = await RunAsync(launch, silo, guest.Log, stop.Token, leaving)
            );
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            end = end with { Exit = new CodeExit() };
        }
        catch (Contracts.UnavailableException error)
        {
            end = end with
            {
                Exit = new CodeExit
                {
                    Loss = $"Silo {silo} could not run its workers: {error.Message}",
                },
            };
        }
        catch (Exception error)
        {
            end = end with
            {
                Exit = new CodeExit
                {
                    Problem = $"The workers on silo {silo} failed: {error.Message}",
                },
            };
        }

        guest.End.SetResult(end);
        await following;

        // The other silo still has to collect the end.
        await Task.Delay(MaxSilence, time, CancellationToken.None);
        _guests.TryRemove((launch.Task, launch.Attempt), out _);
    }

    private async Task<WorkerUpdate> RunAsync(
        CodeLaunch launch,
        string silo,
        CodeLog log,
        CancellationToken stop,
        CancellationToken leaving
    )
    {
        using var either = CancellationTokenSource.CreateLinkedTokenSource(stop, leaving);
        using var node = await nodes.CreateAsync(
            launch,
            new ScriptProgram(launch.Entry, launch.Arguments),
            log,
            stop
        );
        var checkpoint = new CheckpointWatcher(node, time);

        var exit = await node.RunAsync(either.Token);
        if (leaving.IsCancellationRequested && !exit.IsSuccess)
            exit = exit with { Loss = $"Silo {silo} is leaving the cluster." };
        if (checkpoint.HasChanges)
            log.Note(
                $"The workers on silo {silo} changed files in their checkpoint folder, but only the checkpoint folder of rank 0 is saved. Write checkpoints from rank 0."
            );
        return new WorkerUpdate("", 0) { Exit = exit, Outputs = await node.StoreOutputsAsync() };
    }

    private async Task StopWhenAbandonedAsync(Guest guest, CancellationTokenSource stop)
    {
        var done = Task.WhenAny(guest.StopRequest.Task, guest.End.Task);
        while (!done.IsCompleted && time.GetElapsedTime(guest.FollowedAt) < MaxSilence)
            await TimedWait.ForAsync(done, PollPeriod, time, stop.Token);
        await stop.CancelAsync();
    }

    private sealed record Guest(CodeLog Log)
    {
        public long FollowedAt { get; set; }

        public TaskCompletionSource StopRequest { get; } =
            new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource<WorkerUpdate> End { get; } =
            new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
