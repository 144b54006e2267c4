using OrleansMl.Contracts.Serving.Retraining;

namespace OrleansMl.Benchmarks.Typed;

/// <summary>Runs a model's continuous training with default settings and a key.</summary>
internal sealed class TypedLoop(IGrainFactory grains, string model)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan PolicyDelay = TimeSpan.FromSeconds(2);

    private long _rows;

    private IModelRetrainingGrain Grain => grains.GetGrain<IModelRetrainingGrain>(model);

    public async Task StartAsync(int? minOutcomes, CancellationToken cancellationToken)
    {
        await Grain.StartAsync(
            new() { Key = nameof(KeyedRow.Case), MinOutcomes = minOutcomes },
            "bench",
            cancellationToken
        );
        await WaitForRowsAsync(0, cancellationToken);

        // A predictor learns of the key when it next reads the model's description.
        await Task.Delay(PolicyDelay, TimeProvider.System, cancellationToken);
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
