using System.Runtime.InteropServices;
using Microsoft.Extensions.Time.Testing;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Serving.Batching;
using OrleansMl.Core.Serving.Statistics;
using OrleansMl.Services.Serving.Batching;

namespace OrleansMl.Grains.Tests.Serving.Batching;

public sealed class RequestBurstTests : IDisposable
{
    private readonly FakeTimeProvider _time = new();
    private readonly ScriptedSession _session = new() { InlineVolume = 1 };
    private readonly InferenceThreads _threads;

    public RequestBurstTests() => _threads = new InferenceThreads(1, _time);

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose() => _threads.Dispose();

    [Fact]
    public async Task Calls_of_a_burst_run_together_on_its_thread_when_the_burst_ends()
    {
        using var batcher = await QuickAsync(4);
        var burst = new RequestBurst();
        burst.Begin();
        var calls = Enumerable.Range(0, 6).Select(i => Call(batcher, i)).ToList();
        Assert.All(calls, call => Assert.False(call.IsCompleted));
        burst.End();

        Assert.All(calls, call => Assert.True(call.IsCompletedSuccessfully));
        Assert.Equal([1, 4, 2], _session.Rows);
        Assert.Equal([1, 2, 3, 4, 5, 6], (await Task.WhenAll(calls)).Select(First));
        Assert.Single(_session.Threads.Distinct());
        Assert.Empty(burst.Work);
        Assert.True(Call(batcher, 7).IsCompletedSuccessfully);
    }

    [Fact]
    public async Task A_rejected_call_of_a_burst_fails_alone_and_a_cancelled_one_is_not_run()
    {
        using var batcher = await QuickAsync(8);
        using var gone = new CancellationTokenSource();
        var (left, rejected, fine) = Burst();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => left);
        await Assert.ThrowsAsync<InvalidInputException>(() => rejected);
        Assert.Equal(4, First(await fine));
        Assert.DoesNotContain(1f, _session.Firsts.Skip(1));

        // Must stay on one thread, so it cannot await.
        (Task Left, Task Refused, Task<BatchResult> Fine) Burst()
        {
            var burst = new RequestBurst();
            burst.Begin();
            var abandoned = batcher.RunAsync([Row(1)], [], new(), gone.Token).AsTask();
            var wrong = Call(batcher, -1);
            var right = Call(batcher, 3);
            gone.Cancel();
            burst.End();
            return (abandoned, wrong, right);
        }
    }

    [Fact]
    public void Ending_a_burst_on_another_thread_throws_instead_of_leaving_calls_waiting_forever()
    {
        var burst = new RequestBurst();
        var began = new Thread(burst.Begin);
        began.Start();
        began.Join();

        var error = Assert.Throws<InvalidOperationException>(burst.End);

        Assert.Contains("thread that started it", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_slow_model_does_not_join_a_burst()
    {
        using var batcher = await QuickAsync(8, microseconds: 300);
        var burst = new RequestBurst();
        burst.Begin();
        var call = Call(batcher, 1);
        Assert.Empty(burst.Work);
        burst.End();
        Assert.Equal(2, First(await call));
    }

    [Fact]
    public async Task The_response_of_a_slow_model_returns_to_the_thread_that_read_the_request()
    {
        using var batcher = await QuickAsync(8, microseconds: 700);
        var reader = new ManualRequestThread();
        Task<BatchResult>? call = null;
        reader.Run(() => call = Call(batcher, 1));

        var answer = reader.Next();
        Assert.False(call!.IsCompleted);
        answer.Execute();
        Assert.True(call.IsCompletedSuccessfully);
        Assert.Equal(2, First(await call));
    }

    [Fact]
    public async Task A_thread_that_reads_calls_of_only_one_model_batches_them_even_if_it_is_slow()
    {
        using var batcher = await QuickAsync(8, microseconds: 700);
        var reader = new ManualRequestThread();
        var calls = new List<Task<BatchResult>>();
        var thread = 0;
        reader.Run(() =>
        {
            Devote(reader, batcher);
            Burst(() => calls.AddRange(Enumerable.Range(1, 4).Select(i => Call(batcher, i))));
            thread = Environment.CurrentManagedThreadId;
        });

        Assert.All(calls, call => Assert.True(call.IsCompletedSuccessfully));
        Assert.Equal([2, 3, 4, 5], (await Task.WhenAll(calls)).Select(First));
        Assert.Equal((4, thread), (_session.Rows.Last(), _session.Threads.Last()));
    }

    [Theory]
    [InlineData(true, 0)]
    [InlineData(false, 500)]
    public async Task A_slow_models_burst_is_left_to_other_threads_when_another_is_called_too_or_time_is_short(
        bool isShared,
        int timeout
    )
    {
        using var batcher = await QuickAsync(8, microseconds: 700);
        using var other = await QuickAsync(8, microseconds: 700);
        var reader = new ManualRequestThread();
        Task<BatchResult>? call = null;
        var thread = 0;
        reader.Run(() =>
        {
            thread = Environment.CurrentManagedThreadId;
            Devote(reader, batcher);
            if (isShared)
            {
                _ = Call(other, 0);
                reader.Next().Execute();
            }
            Burst(() =>
                call = batcher
                    .RunAsync([Row(1)], [], new() { TimeoutMicroseconds = timeout }, Cancel)
                    .AsTask()
            );
        });

        reader.Next().Execute();
        Assert.Equal(2, First(await call!));
        Assert.NotEqual(thread, _session.Threads.Last());
    }

    [Fact]
    public async Task A_slow_models_burst_whose_calls_were_all_cancelled_frees_its_instance()
    {
        using var batcher = await QuickAsync(8, microseconds: 700);
        using var gone = new CancellationTokenSource();
        var reader = new ManualRequestThread();
        Task? left = null;
        Task<BatchResult>? next = null;
        reader.Run(() =>
        {
            Devote(reader, batcher);
            Burst(() =>
            {
                left = batcher.RunAsync([Row(1)], [], new(), gone.Token).AsTask();
                gone.Cancel();
            });
            Burst(() => next = Call(batcher, 2));
        });

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => left!);
        Assert.True(next!.IsCompletedSuccessfully);
        Assert.Equal(3, First(await next));
    }

    // Sends enough calls for the thread to count as dedicated.
    private static void Devote(ManualRequestThread reader, VersionBatcher batcher)
    {
        for (var i = 0; i <= 64; i++)
        {
            if (!Call(batcher, 0).IsCompleted)
                reader.Next().Execute();
        }
    }

    private static void Burst(Action read)
    {
        var burst = new RequestBurst();
        burst.Begin();
        read();
        burst.End();
    }

    // One call has been measured.
    private async Task<VersionBatcher> QuickAsync(int maxRows, int microseconds = 10)
    {
        var version = new ModelVersionId("churn", 1);
        var batcher = new VersionBatcher(
            version,
            _session,
            BatchRules.Of(
                new BatchingPolicy { MaxBatchSize = maxRows },
                batches: true,
                _threads.Count,
                _time.TimestampFrequency
            ),
            new VersionCounters(version, _time),
            _threads,
            _time
        );
        _session.OnRun = () => _time.Advance(TimeSpan.FromMicroseconds(microseconds));
        await Call(batcher, 0);
        return batcher;
    }

    private static Task<BatchResult> Call(VersionBatcher batcher, float value) =>
        batcher.RunAsync([Row(value)], [], new(), Cancel).AsTask();

    private static InferenceTensor Row(float value) =>
        TestModels.Request([value, value + 1]).Inputs[0];

    private static float First(BatchResult answer) =>
        MemoryMarshal.Cast<byte, float>(answer.Outputs[0].Data.Span)[0];
}
