using Microsoft.Extensions.Options;
using OrleansMl.Contracts;

namespace OrleansMl.Grains.Datasets;

/// <summary>Bounds the memory of a silo's exports by grain call.</summary>
internal sealed class GrainExportLimit(IOptions<DatasetOptions> options)
{
    private int _running;

    public void Enter()
    {
        var limit = options.Value.MaxConcurrentExports;
        if (Interlocked.Increment(ref _running) <= limit)
            return;

        Exit();
        throw new OverloadedException(
            $"The silo is already running {limit} exports ({DatasetOptions.Section}:{nameof(DatasetOptions.MaxConcurrentExports)}). Retry later."
        );
    }

    public void Exit() => Interlocked.Decrement(ref _running);
}
