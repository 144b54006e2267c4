using System.Diagnostics.Tracing;
using System.Globalization;
using Microsoft.Diagnostics.NETCore.Client;
using OrleansMl.Cluster.Tests.Operations;

namespace OrleansMl.Cluster.Tests.Serving.Soak;

/// <summary>
/// Samples a silo's resident memory and managed heap. Forces a full collection every minute, since a silo with spare memory may run for hours
/// without one. Safe to read once sampling has ended.
/// </summary>
internal sealed class SiloMemory(ClusterScript script, string silo, string file, TimeProvider time)
    : IDisposable
{
    private const string Heap = "dotnet_gc_last_collection_heap_size_bytes";
    private const long CollectKeyword = 0x800000;
    private const int SamplesACollection = 12;
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(5);

    private readonly HttpClient _http = new();
    private readonly List<(double Minute, double Bytes)> _resident = [];
    private readonly List<(double Minute, double Bytes)> _heap = [];

    /// <summary>Samples of the resident memory by the minute since the start.</summary>
    public IReadOnlyList<(double Minute, double Bytes)> Resident => _resident;

    public IReadOnlyList<(double Minute, double Bytes)> ManagedHeap => _heap;

    /// <summary>The last sample of the resident memory, in bytes.</summary>
    public double Latest { get; private set; }

    public async Task RunAsync(CancellationToken stop)
    {
        var started = time.GetTimestamp();
        await using var csv = new StreamWriter(file) { AutoFlush = true };
        await csv.WriteLineAsync("minute,resident_bytes,heap_bytes", CancellationToken.None);
        try
        {
            using var timer = new PeriodicTimer(Period, time);
            for (var sample = 0; await timer.WaitForNextTickAsync(stop); sample++)
            {
                var isCollected = sample % SamplesACollection == 0;
                if (isCollected)
                    await CollectAsync(script.ProcessId(silo));
                var resident = ReadResident(script.ProcessId(silo));
                var heap = await HeapAsync(stop);
                var minute = time.GetElapsedTime(started).TotalMinutes;
                Latest = resident;
                _resident.Add((minute, resident));
                if (isCollected)
                    _heap.Add((minute, heap));
                await csv.WriteLineAsync(
                    string.Create(
                        CultureInfo.InvariantCulture,
                        $"{minute:F3},{resident:F0},{heap:F0}"
                    ),
                    CancellationToken.None
                );
            }
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // The run is over.
            return;
        }
    }

    public void Dispose() => _http.Dispose();

    // Subscribing to this keyword triggers a full collection, as in dotnet-gcdump.
    private static async Task CollectAsync(int process)
    {
        using var session = await new DiagnosticsClient(process).StartEventPipeSessionAsync(
            [
                new EventPipeProvider(
                    "Microsoft-Windows-DotNETRuntime",
                    EventLevel.Informational,
                    CollectKeyword
                ),
            ],
            requestRundown: false,
            circularBufferMB: 1,
            CancellationToken.None
        );
        var events = session.EventStream.CopyToAsync(Stream.Null, CancellationToken.None);
        await session.StopAsync(CancellationToken.None);
        await events;
    }

    private static double ReadResident(int process)
    {
        var line = File.ReadLines($"/proc/{process}/status")
            .Single(line => line.StartsWith("VmRSS:", StringComparison.Ordinal));
        return 1024 * double.Parse(line.Split(' ')[^2], CultureInfo.InvariantCulture);
    }

    private async Task<double> HeapAsync(CancellationToken stop)
    {
        var metrics = await _http.GetStringAsync(new Uri(script.Url(silo), "/metrics"), stop);
        // One line a generation: name{labels} value [time].
        var lines = metrics
            .Split('\n')
            .Where(line => line.StartsWith(Heap + "{", StringComparison.Ordinal))
            .ToList();
        return lines.Count == 0
            ? throw new InvalidOperationException($"{silo} has no metric {Heap}.")
            : lines.Sum(line =>
                double.Parse(
                    line[(line.LastIndexOf('}') + 1)..]
                        .Split(' ', StringSplitOptions.RemoveEmptyEntries)[0],
                    CultureInfo.InvariantCulture
                )
            );
    }
}
