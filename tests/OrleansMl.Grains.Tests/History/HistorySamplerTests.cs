using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using Microsoft.Extensions.Time.Testing;
using OrleansMl.Contracts;
using OrleansMl.Contracts.History;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.History;
using OrleansMl.Core.Security;
using OrleansMl.Core.Serving.Statistics;
using OrleansMl.Services.History;

namespace OrleansMl.Grains.Tests.History;

public sealed class HistorySamplerTests
{
    private readonly FakeTimeProvider _time = new(
        new DateTimeOffset(2026, 3, 2, 12, 0, 0, TimeSpan.Zero)
    );
    private readonly BatchLog _log = new();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Percentiles_are_those_of_all_silos_and_versions_together()
    {
        using var fast = new SampledSilo(_time, _log);
        using var slow = new SampledSilo(_time, _log);
        fast.Serve(version: 1, requests: 970, milliseconds: 2);
        slow.Serve(version: 2, requests: 20, milliseconds: 500);
        slow.Serve(version: 2, requests: 10, milliseconds: null);

        await SampleAsync(seconds: 20, fast, slow);

        foreach (var range in Enum.GetValues<HistoryRange>())
        {
            var history = Read(range);
            Assert.Equal(1_000, history.Find(HistoryMetrics.Requests)!.Latest);
            Assert.Equal(50, history.Find(HistoryMetrics.RequestRate)!.Latest);
            Assert.Equal(0.01, history.Find(HistoryMetrics.ErrorFraction)!.Overall);
            Assert.InRange(history.Find(HistoryMetrics.LatencyP95)!.Latest!.Value, 0.0018, 0.0022);
            Assert.InRange(history.Find(HistoryMetrics.LatencyP99)!.Overall!.Value, 0.45, 0.55);
        }
    }

    [Fact]
    public async Task An_idle_minute_is_zero_a_minute_without_silos_is_a_gap_and_a_restart_loses_nothing()
    {
        using var first = new SampledSilo(_time, _log);
        first.Serve(1, requests: 6, milliseconds: 1);
        await SampleAsync(60, first);
        await SampleAsync(60, first);
        _time.Advance(TimeSpan.FromMinutes(1));

        using var restarted = new SampledSilo(_time, _log);
        restarted.Serve(1, requests: 2, milliseconds: 1);
        _time.Advance(TimeSpan.FromSeconds(5));
        await restarted.Sampler.StopAsync(Token);

        Assert.Equal(
            [null, 6, 0, null, 2],
            Read().Find(HistoryMetrics.Requests)!.Values.TakeLast(5)
        );
        Assert.Equal(
            2,
            Read().Find(HistoryMetrics.LatencyP50)!.Values.Count(value => value is not null)
        );
    }

    [Fact]
    public async Task Requests_during_a_database_outage_are_stored_once_in_their_own_steps()
    {
        using var silo = new SampledSilo(_time, _log);
        _log.LosesResponses = true;
        foreach (var requests in new[] { 3, 4 })
        {
            silo.Serve(1, requests, milliseconds: 1);
            await Assert.ThrowsAsync<UnavailableException>(() => SampleAsync(60, silo));
        }

        _log.LosesResponses = false;
        await SampleAsync(15, silo);

        Assert.Equal([3, 4, 0], Read().Find(HistoryMetrics.Requests)!.Values.TakeLast(3));
    }

    [Fact]
    public async Task Unsampled_requests_of_a_deleted_model_are_not_counted_for_its_successor()
    {
        using var silo = new SampledSilo(_time, _log);
        silo.Serve(version: 1, requests: 100, milliseconds: 1);
        _time.Advance(TimeSpan.FromSeconds(1));
        _log.ModelsCreatedAt = _time.GetUtcNow();
        silo.Serve(version: 2, requests: 7, milliseconds: 1);

        await SampleAsync(1, silo);

        Assert.Equal(7, Read().Find(HistoryMetrics.Requests)!.Overall);
    }

    private async Task SampleAsync(int seconds, params SampledSilo[] silos)
    {
        _time.Advance(TimeSpan.FromSeconds(seconds));
        foreach (var silo in silos)
            await silo.Sampler.SampleAsync(Token);
    }

    private MetricHistory Read(HistoryRange range = HistoryRange.Hour) =>
        _log.Derive(HistoryScope.Model, "churn", range, _time.GetUtcNow());

    private sealed class SampledSilo : IDisposable
    {
        private readonly ServingCounters _counters;
        private readonly HistoryRecorder _recorder;

        public SampledSilo(TimeProvider time, BatchLog log)
        {
            _counters = new ServingCounters(time);
            _recorder = log.CreateRecorder(time);
            Sampler = new HistorySampler(
                _recorder,
                new RequestSamples(_counters, ProjectTable.Empty),
                [],
                Options.Create(new HistoryOptions()),
                time,
                NullLogger<HistorySampler>.Instance
            );
        }

        public HistorySampler Sampler { get; }

        /// <summary>Counts requests, which fail if they have no duration.</summary>
        public void Serve(int version, int requests, int? milliseconds)
        {
            var counters = _counters.Of(new ModelVersionId("churn", version));
            for (var i = 0; i < requests; i++)
            {
                if (milliseconds is { } duration)
                    counters.RecordSuccess(0, duration * TimeSpan.TicksPerMillisecond);
                else
                    counters.RecordFailure(0);
            }
        }

        public void Dispose()
        {
            Sampler.Dispose();
            _recorder.Dispose();
        }
    }
}
