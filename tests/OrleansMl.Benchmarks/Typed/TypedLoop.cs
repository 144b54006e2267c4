using OrleansMl.Contracts.Serving.Retraining;

namespace OrleansMl.Benchmarks.Typed;

/// <summary>Runs a model's continuous training, which the baseline lacks.</summary>
internal sealed class TypedLoop(IGrainFactory grains, string model)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(500);

    private long _rows;

    private IModelRetrainingGrain Grain => grains.GetGrain<IModelRetrainingGrain>(model);

    public async Task StartAsync(bool isDurable, CancellationToken cancellationToken)
    {
        await Grain.StartAsync(new() { Durable = isDurable }, "bench", cancellationToken);
        await WaitForRowsAsync(0, cancellationToken);
    }

    /// <summary>Returns once further outcomes are rows, and no cycle is running.</summary>
    public async Task WaitForRowsAsync(int added, CancellationToken cancellationToken)
    {
        _rows += added;
        while (true)
        {
            await Task.Delay(PollInterval, TimeProvider.System, cancellationToken);
            var status = await Grain.GetAsync(cancellationToken);
            if (status.IsRunning)
                continue;
            if (status.Rows + status.HeldRows == _rows)
                return;
            if (status.PendingOutcomes == 0)
                throw new InvalidOperationException($"{status.Rows} of {_rows} outcomes are rows.");

            await Grain.RunAsync(new(), cancellationToken);
        }
    }
}
