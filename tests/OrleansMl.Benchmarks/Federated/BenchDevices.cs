using OrleansMl.Client;
using OrleansMl.Client.Federated;

namespace OrleansMl.Benchmarks.Federated;

/// <summary>Devices of this process that send back the weights that they get. At most 100 are connected at a time: they take turns.</summary>
internal sealed class BenchDevices(Uri url) : IDisposable
{
    private const int Connected = 100;

    private readonly OrleansMlClient _client = new(
        new OrleansMlClientOptions { Endpoints = [url] }
    );
    private readonly List<DeviceSession> _sessions = [];

    /// <summary>Registers devices until the fleet has the given size.</summary>
    public async Task GrowAsync(int size, CancellationToken cancellationToken)
    {
        while (_sessions.Count < size)
            _sessions.AddRange(
                await Task.WhenAll(
                    Enumerable
                        .Range(0, Math.Min(Connected, size - _sessions.Count))
                        .Select(_ =>
                            _client.Federated.OpenDeviceAsync(
                                new() { LongPollTimeout = TimeSpan.FromSeconds(60) },
                                cancellationToken
                            )
                        )
                )
            );
    }

    /// <summary>Runs the first <c>size</c> devices until cancellation.</summary>
    public Task Work(int size, CancellationToken cancellationToken) =>
        Task.WhenAll(
            Enumerable
                .Range(0, Math.Min(size, Connected))
                .Select(first => TakeTurnsAsync(first, size, cancellationToken))
        );

    /// <summary>Long-polls with all devices, one connection each, until cancellation.</summary>
    public async Task WaitAsync(CancellationToken cancellationToken)
    {
        try
        {
            await Task.WhenAll(
                _sessions.Select(session => session.TakePartAsync(Train, cancellationToken))
            );
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            // The measurement is over.
        }
    }

    public void Dispose() => _client.Dispose();

    private async Task TakeTurnsAsync(int first, int size, CancellationToken cancellationToken)
    {
        try
        {
            for (var i = first; ; i = i + Connected < size ? i + Connected : first)
            {
                // Ignore the retry delay: the next round is about to open.
                while (
                    (await _sessions[i].TakePartAsync(Train, cancellationToken)).Round is null
                    && !cancellationToken.IsCancellationRequested
                ) { }
            }
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            // The measurement is over.
        }
    }

    private static Task<LocalUpdate> Train(LocalTask task, CancellationToken cancellationToken) =>
        Task.FromResult(new LocalUpdate { Examples = 1 });
}
