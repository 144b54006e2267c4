using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Watching;
using OrleansMl.Core.Monitoring;

namespace OrleansMl.Services.Monitoring;

/// <summary>A request copied from the hot path, with its policy.</summary>
internal sealed class QueuedCall(
    WatchedCall call,
    ServingPolicySnapshot serving,
    double draw,
    int bytes
)
{
    private readonly TensorCopy _inputs = TensorCopy.Of(call.Inputs);
    private readonly TensorCopy _outputs = TensorCopy.Of(call.Outputs);
    private readonly WatchedCall _call = call with { Inputs = [], Outputs = [] };

    public ModelVersionId Version => _call.Version;

    public DateTimeOffset At => _call.At;

    public RejectionCount? Rejection => _call.Rejection;

    public ServingPolicySnapshot Serving => serving;

    /// <summary>The request is sampled at any rate above this value.</summary>
    public double Draw => draw;

    public int Bytes => bytes;

    /// <summary>Returns the call, whose tensors are valid until <see cref="Release"/>.</summary>
    public WatchedCall Read() => _call with { Inputs = _inputs.Read(), Outputs = _outputs.Read() };

    /// <inheritdoc cref="TensorCopy.Release"/>
    public void Release()
    {
        _inputs.Release();
        _outputs.Release();
    }
}
