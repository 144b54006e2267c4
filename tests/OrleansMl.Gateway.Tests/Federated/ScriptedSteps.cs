using System.Collections.Concurrent;
using OrleansMl.Contracts.Federated;
using OrleansMl.Federated.Core;
using OrleansMl.Federated.Core.Devices;

namespace OrleansMl.Gateway.Tests.Federated;

/// <summary>Records secure aggregation messages and returns scripted responses.</summary>
internal sealed class ScriptedSteps : ISecureSteps
{
    public ConcurrentQueue<(long Device, string Step, byte[] Message)> Sent { get; } = new();

    public UpdateResponse Answer { get; set; } = new() { Round = 7 };

    /// <summary>Returns a step's input for a device, or throws.</summary>
    public Func<string, byte[]?> Needed { get; set; } = static _ => null;

    public Task<UpdateResponse> SendAsync(
        TaskClaims task,
        string step,
        ReadOnlyMemory<byte> message,
        CancellationToken cancellationToken
    )
    {
        Sent.Enqueue((task.Device, step, message.ToArray()));
        return Task.FromResult(Answer);
    }

    public Task<ReadOnlyMemory<byte>?> WaitAsync(
        TaskClaims task,
        string step,
        CancellationToken cancellationToken
    ) =>
        Task.FromResult<ReadOnlyMemory<byte>?>(
            Needed(step) is { } answer ? answer : (ReadOnlyMemory<byte>?)null
        );
}
