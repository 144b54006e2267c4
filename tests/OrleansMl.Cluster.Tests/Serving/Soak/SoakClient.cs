using OrleansMl.Client;
using OrleansMl.Client.Serving;

namespace OrleansMl.Cluster.Tests.Serving.Soak;

/// <summary>An app's client, restarted occasionally as real apps are. Thread-safe.</summary>
internal sealed class SoakClient(
    TensorFormat format,
    Func<IReadOnlyList<Uri>, OrleansMlClient> make
) : IDisposable
{
    private readonly Lock _gate = new();
    private readonly List<OrleansMlClient> _retired = [];
    private volatile OrleansMlClient? _current;

    public TensorFormat Format => format;

    /// <summary>The client for a call that begins now.</summary>
    public OrleansMlClient Use() =>
        _current ?? throw new InvalidOperationException("The client has not started.");

    /// <summary>Restarts the client. In-flight calls finish on the previous one.</summary>
    public void Start(IReadOnlyList<Uri> endpoints)
    {
        lock (_gate)
        {
            if (_current is { } before)
                _retired.Add(before);
            _current = make(endpoints);
        }
    }

    public void Dispose()
    {
        foreach (var client in _retired)
            client.Dispose();
        _current?.Dispose();
    }
}
