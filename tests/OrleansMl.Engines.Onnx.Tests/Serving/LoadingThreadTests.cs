using OrleansMl.Contracts;
using OrleansMl.Engines.Onnx.Serving;

namespace OrleansMl.Engines.Onnx.Tests.Serving;

/// <summary>The threads are the process's, so nothing else may load meanwhile.</summary>
[CollectionDefinition(nameof(LoadingThreadTests), DisableParallelization = true)]
[Collection(nameof(LoadingThreadTests))]
public sealed class LoadingThreadTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public void The_most_recently_used_thread_handles_the_next_load_from_any_caller()
    {
        var last = LoadingThread.Run(() => Environment.CurrentManagedThreadId);
        var threads = new List<int>();
        for (var i = 0; i < 20; i++)
        {
            var asking = new Thread(() =>
                threads.Add(LoadingThread.Run(() => Environment.CurrentManagedThreadId))
            );
            asking.Start();
            asking.Join();
        }

        Assert.Equal(Enumerable.Repeat(last, 20), threads);
        Assert.NotEqual(Environment.CurrentManagedThreadId, last);
    }

    [Fact]
    public async Task Loads_run_side_by_side()
    {
        using var together = new Barrier(3);
        bool Load() =>
            LoadingThread.Run(() =>
            {
                // Ends only when all three are in.
                together.SignalAndWait(Token);
                return true;
            });

        var loads = Enumerable
            .Range(0, 3)
            .Select(_ =>
                Task.Factory.StartNew(
                    Load,
                    Token,
                    TaskCreationOptions.LongRunning,
                    TaskScheduler.Default
                )
            );

        Assert.All(await Task.WhenAll(loads), Assert.True);
    }

    [Fact]
    public void A_failure_reaches_the_caller_and_the_thread_continues()
    {
        var thread = LoadingThread.Run(() => Environment.CurrentManagedThreadId);

        Assert.Throws<InvalidInputException>(() =>
            LoadingThread.Run<int>(() => throw new InvalidInputException("no model"))
        );

        Assert.Equal(thread, LoadingThread.Run(() => Environment.CurrentManagedThreadId));
    }
}
