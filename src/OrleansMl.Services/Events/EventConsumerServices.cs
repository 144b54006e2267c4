using Microsoft.Extensions.Logging;
using OrleansMl.Core.Events;

namespace OrleansMl.Services.Events;

/// <summary>Dependencies shared by this silo's consumers.</summary>
/// <param name="Groups">Leases and commits.</param>
/// <param name="Signals">Topic notifications.</param>
/// <param name="Gate">Limits concurrent batches.</param>
internal sealed record EventConsumerServices(
    IConsumerGroups Groups,
    EventSignals Signals,
    SemaphoreSlim Gate,
    EventConsumerOptions Options,
    TimeProvider Time,
    ILogger Logger
);
